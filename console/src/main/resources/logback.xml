<configuration>
  <!-- Silent unless verbose: the tools say themselves what went wrong, and output is for scripts. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="dev.kafkarecovery.cli.LogWithoutSecrets">
        <pattern>%d{HH:mm:ss} %-5level %logger{0}: %msg%n</pattern>
      </layout>
    </encoder>
  </appender>
  <root level="${kafka.recovery.log.level:-OFF}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
