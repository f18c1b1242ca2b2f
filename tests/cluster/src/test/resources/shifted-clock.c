/* For LD_PRELOAD: puts the wall clock ahead by the hours in the first byte of the file that CLOCK_SHIFT_FILE names.
   The file is mapped, so a write to it takes effect at once. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile signed char *hours;

__attribute__((constructor)) static void map_file(void) {
    int file = open(getenv("CLOCK_SHIFT_FILE"), O_RDONLY);
    hours = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
    if (hours == MAP_FAILED) abort();
    close(file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int status = syscall(SYS_clock_gettime, clock, now);
    if (status == 0 && clock == CLOCK_REALTIME && hours) now->tv_sec += *hours * 3600;
    return status;
}
