package io.quorate.labs.model;

/// A message between the nodes of a model.
interface ModelMessage {
    /// Describes the message. The page explains it by the first word.
    String text();

    /// Whether the page draws the message as a reply.
    default boolean isReply() {
        return false;
    }
}
