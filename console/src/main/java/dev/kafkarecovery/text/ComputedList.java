package dev.kafkarecovery.text;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;

/** A list that computes each element on access, so that long output is never in memory at once. */
public final class ComputedList<T> extends AbstractList<T> {
  private final int size;
  private final IntFunction<T> element;

  public ComputedList(int size, IntFunction<T> element) {
    this.size = size;
    this.element = element;
  }

  /** A view of a list with a function applied to each element. */
  public static <S, T> List<T> of(List<S> source, Function<S, T> convert) {
    return new ComputedList<>(source.size(), index -> convert.apply(source.get(index)));
  }

  @Override
  public T get(int index) {
    return element.apply(Objects.checkIndex(index, size));
  }

  @Override
  public int size() {
    return size;
  }
}
