/// A Spring Boot application on Quorate.
@NullMarked
package io.quorate.example;

import org.jspecify.annotations.NullMarked;
