package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.text.results.RecordTotalsText;
import java.util.List;

/**
 * The account of the records, as the console draws it.
 *
 * @param unknown whether there may be more records than the terms count
 * @param remark follows the terms; may be empty
 */
public record RecordSum(List<RecordTotalsText.Part> terms, boolean unknown, String remark) {
  public static final RecordSum NONE = new RecordSum(List.of(), /* unknown= */ false, "");
  public static final RecordSum COUNTING =
      new RecordSum(List.of(), /* unknown= */ false, "counting ...");
}
