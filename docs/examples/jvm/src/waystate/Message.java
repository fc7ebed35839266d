package waystate;

/** A message, which the step gives back unread. {@code acceptedAt} is in milliseconds since the epoch. */
public record Message(String xml, long acceptedAt) {
  /** A row of the store. */
  public record Stored(long sequence, Message message) {}
}
