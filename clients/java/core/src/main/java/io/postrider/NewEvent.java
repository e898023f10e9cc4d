package io.postrider;

import java.util.UUID;
import java.util.stream.Stream;

/** An event to be written. */
public final class NewEvent extends NewRow<NewEvent> {
  UUID id;
  String aggregateType;
  String aggregateId;
  Long version;
  String contentType;

  private NewEvent(String type, Object payload) {
    super(Checks.name("An event's type", type), payload);
  }

  /**
   * The type is a dotted name, such as {@code order.placed}. A {@code String} payload is JSON that you have written
   * yourself, a {@code byte[]} is binary, null is {@code {}}, and any other object goes to the serializer.
   */
  public static NewEvent of(String type, Object payload) {
    return new NewEvent(type, payload);
  }

  @Override
  NewEvent self() {
    return this;
  }

  @Override
  Stream<String> lockNames() {
    return Stream.concat(super.lockNames(), Stream.concat(Stream.ofNullable(id).map(UUID::toString),
        Stream.ofNullable(aggregateType).map(type -> "aggregate " + type + "/" + aggregateId)));
  }

  /** The events of one aggregate are delivered in order. The id is stored as its {@code toString()}. */
  public NewEvent aggregate(String type, Object aggregate) {
    aggregateId = Checks.name("The aggregate's id (a new entity has none before it is saved)", aggregate);
    aggregateType = Checks.name("The aggregate's type", type);
    return this;
  }

  /** The database refuses a second event with the same aggregate and version. */
  public NewEvent version(long aggregateVersion) {
    version = aggregateVersion;
    return this;
  }

  /** The default is a new UUID of version 7. */
  public NewEvent id(UUID chosen) {
    id = chosen;
    return this;
  }

  /** The default is {@code application/json}, or {@code application/octet-stream} for a {@code byte[]}. */
  public NewEvent contentType(String type) {
    contentType = Checks.name("The content type", type);
    return this;
  }
}
