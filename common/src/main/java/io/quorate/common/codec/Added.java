package io.quorate.common.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A nullable or boolean component that was appended to a released record. Null and false take no bytes, so the sender
/// keeps the released layout by leaving the component unset until its cluster feature is active.
///
/// The record must end its message: it cannot be an element of a list, or precede another component.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Added {
    /// The byte that precedes the value. Unique within the record.
    int value();
}
