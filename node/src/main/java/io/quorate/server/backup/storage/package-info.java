/// Where backups are kept: a directory, or a prefix in an S3 bucket. It stores folders of files and does not interpret them.
/// The S3 classes are in the module `server`, so that a node does not need the AWS SDK.
@NullMarked
package io.quorate.server.backup.storage;

import org.jspecify.annotations.NullMarked;
