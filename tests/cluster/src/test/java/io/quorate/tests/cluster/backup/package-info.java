/// Backups to a real S3 server on loopback.
package io.quorate.tests.cluster.backup;
