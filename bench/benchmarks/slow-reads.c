/* Delays each read of a data file of Quorate or PostgreSQL, as a cloud volume does. Reads in several
 * threads wait side by side. It is for LD_PRELOAD on Linux, and reads READ_DELAY_MICROS.
 * If READ_DELAY_WHILE names a file, reads are delayed only while that file exists.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static ssize_t (*real_pread)(int, void *, size_t, off64_t);
static ssize_t (*real_preadv)(int, const struct iovec *, int, off64_t);
static long delay_micros;
static const char *switch_file;

__attribute__((constructor)) static void configure(void) {
  const char *micros = getenv("READ_DELAY_MICROS");
  const char *file = getenv("READ_DELAY_WHILE");
  real_pread = dlsym(RTLD_NEXT, "pread64");
  real_preadv = dlsym(RTLD_NEXT, "preadv64");
  delay_micros = micros ? atol(micros) : 0;
  /* A copy, since PostgreSQL overwrites its environment with its process title. */
  switch_file = file ? strdup(file) : NULL;
}

/* Returns whether a descriptor is an SST or a blob file of RocksDB, or a relation of PostgreSQL. */
static bool is_data_file(int descriptor) {
  char link[32], path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return false;
  path[length] = '\0';
  return fnmatch("*.sst", path, 0) == 0 || fnmatch("*.blob", path, 0) == 0 ||
         fnmatch("*/base/[0-9]*/[0-9]*", path, 0) == 0;
}

static void delay(int descriptor) {
  int earlier_error = errno;
  if (!real_pread) configure(); /* another library's constructor may read before ours has run */
  if (delay_micros > 0 && (!switch_file || access(switch_file, F_OK) == 0) && is_data_file(descriptor)) {
    struct timespec left = {delay_micros / 1000000, delay_micros % 1000000 * 1000};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) continue;
  }
  errno = earlier_error;
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
  delay(descriptor);
  return real_pread(descriptor, buffer, count, offset);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
  return pread64(descriptor, buffer, count, offset);
}

/* PostgreSQL reads neighbouring pages with one call. */
ssize_t preadv64(int descriptor, const struct iovec *parts, int count, off64_t offset) {
  delay(descriptor);
  return real_preadv(descriptor, parts, count, offset);
}

ssize_t preadv(int descriptor, const struct iovec *parts, int count, off_t offset) {
  return preadv64(descriptor, parts, count, offset);
}
