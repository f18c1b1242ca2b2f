/// Migration tools, ORMs and drivers, unmodified, each in a database of its own.
package io.quorate.tests.clients.programs;
