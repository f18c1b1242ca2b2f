/* Delays each read of a data file of Quorate or PostgreSQL, as a cloud volume does. Reads in several
 * threads wait side by side. For Linux:
 *
 *   cc -O2 -shared -fPIC -o slow-reads.so bench/size/slow-reads.c -ldl
 *   LD_PRELOAD=$PWD/slow-reads.so READ_DELAY_MICROS=1000 quorate start
 *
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
#include <time.h>
#include <unistd.h>

static ssize_t (*real_pread)(int, void *, size_t, off64_t);
static long delay_micros;
static const char *switch_file;

__attribute__((constructor)) static void configure(void) {
  const char *micros = getenv("READ_DELAY_MICROS");
  const char *file = getenv("READ_DELAY_WHILE");
  real_pread = dlsym(RTLD_NEXT, "pread64");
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

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
  int earlier_error = errno;
  if (!real_pread) configure(); /* another library's constructor may read before ours has run */
  if (delay_micros > 0 && (!switch_file || access(switch_file, F_OK) == 0) && is_data_file(descriptor)) {
    struct timespec left = {delay_micros / 1000000, delay_micros % 1000000 * 1000};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) continue;
  }
  errno = earlier_error;
  return real_pread(descriptor, buffer, count, offset);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
  return pread64(descriptor, buffer, count, offset);
}
