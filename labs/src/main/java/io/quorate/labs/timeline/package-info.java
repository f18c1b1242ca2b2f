/// Records what happens in a lab, and reports it as text or as a web page.
@NullMarked
package io.quorate.labs.timeline;

import org.jspecify.annotations.NullMarked;
