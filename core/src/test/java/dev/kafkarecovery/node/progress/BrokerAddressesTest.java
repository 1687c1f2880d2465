package dev.kafkarecovery.node.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.Broker;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class BrokerAddressesTest {
  private static void assertAddress(String option, int id, String host, String address) {
    Broker broker = new Broker(id, host, 9092, "", Broker.State.FENCED);
    assertThat(BrokerAddresses.hostPorts("--jmx", option).of(broker).toString()).contains(address);
  }

  @Test
  void one_address_fits_all_brokers_and_single_ones_may_differ() {
    assertAddress("{host}:9999", 3, "b3", "b3/<unresolved>:9999");
    assertAddress("9999", 3, "kafka_3", "kafka_3/<unresolved>:9999");
    assertAddress("10.0.0.{id}:999{id}", 3, "", "10.0.0.3/<unresolved>:9993");
    assertAddress("{host}:9999, 2 = other:1", 2, "b2", "other/<unresolved>:1");
    assertAddress("{host}:9999,2=9998", 2, "b2", "b2/<unresolved>:9998");
    assertAddress("{host}:9999", 1, "fe80::1", "fe80::1/<unresolved>:9999");
    assertAddress("1=a:9101", 2, "b2", "NOT_REQUESTED, detail=not listed in --jmx");
    assertAddress("{host}:1", 6, "", "NOT_REQUESTED, detail=its host is not known; add 6=ADDRESS");
    assertAddress("a:999{id}", 10, "", "FAILED, detail=its address in --jmx has port 99910");
  }

  private static void assertInvalid(ThrowingCallable option, String message) {
    assertThatThrownBy(option)
        .isInstanceOf(InvalidOptionException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
  }

  private static void assertInvalidJmx(String text, String message) {
    assertInvalid(() -> new JmxSource(text, "", "", false), "--jmx: " + message);
  }

  private static void assertInvalidUrl(String text, String message) {
    assertInvalid(
        () -> new PrometheusSource(text, "", "", "", Ports.direct()), "--metrics-url: " + message);
  }

  @Test
  void faults_name_the_option_and_what_to_write_and_show_no_secret() {
    assertInvalidJmx("", "entry 1 is not of the form HOST:PORT");
    assertInvalidJmx("1=a:1,{hots}:1", "entry 2 is not of the form HOST:PORT, {host}:PORT");
    assertInvalidJmx("1=a:1,1=b:2", "entry 2 repeats a broker ID");
    assertInvalidJmx("a:1,b:2", "entry 2 is a second default address");
    assertInvalidJmx("a:70000", "entry 1 has port 70000; ports go from 1 to 65535");
    assertInvalidUrl("{host}:9404", "entry 1 is not of the form http://HOST:PORT/PATH");
    assertInvalidUrl("http:///s3cret", "entry 1 is not of the form http://HOST:PORT/PATH");
    assertInvalidUrl("http://ops:s3cret@h:1/", "entry 1 contains a user name; use --progress-user");
    assertInvalid(
        () -> new PrometheusSource("http://h/", "logs=x", "", "", Ports.direct()),
        "--metrics-names: 'logs=x' is not MEANING=NAME with one of broker-remaining-logs, ");
  }
}
