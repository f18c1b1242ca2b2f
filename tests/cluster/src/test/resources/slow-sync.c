/* For LD_PRELOAD: delays fsync and fdatasync by the milliseconds in the file that SYNC_DELAY_FILE names.
   A waiting call rereads the file, so a smaller number releases it. */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long delay_millis(void) {
    const char *path = getenv("SYNC_DELAY_FILE");
    FILE *file = path ? fopen(path, "re") : NULL;
    long millis = 0;
    if (file) {
        if (fscanf(file, "%ld", &millis) != 1) abort();
        fclose(file);
    }
    return millis;
}

static long now_micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Also runs at exit, where RocksDB waits for the sync of a flush if one happens to be under way. */
__attribute__((destructor)) static void delay(void) {
    long began = now_micros(), left;
    while ((left = began + delay_millis() * 1000 - now_micros()) > 0) usleep(left < 10000 ? left : 10000);
}

static int delayed(long call, int descriptor) {
    delay();
    return syscall(call, descriptor);
}

int fsync(int descriptor) { return delayed(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return delayed(SYS_fdatasync, descriptor); }
