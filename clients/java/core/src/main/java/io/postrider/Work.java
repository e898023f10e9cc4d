package io.postrider;

/** Your code, which may throw a checked exception of the type {@code E}. */
@FunctionalInterface
public interface Work<E extends Throwable> {
  void run() throws E;
}
