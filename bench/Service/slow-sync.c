// A preloaded library that makes each sync, and each synchronous write, last a minimum time. The file that SYNC_DELAY_FILE names holds
// that time, which can change while the process runs, and the number of syncs.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const long second = 1000000000;
static volatile struct
{
    int microseconds;
    // Counting costs a system call for each write, so it is off while the peak rate is measured.
    int counts;
    long syncs;
} *shared;

__attribute__((constructor)) static void map_delay(void)
{
    int file = open(getenv("SYNC_DELAY_FILE"), O_RDWR);
    shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (shared == MAP_FAILED)
        abort();
    close(file);
}

static long slowly(long call, int file, const void *bytes, size_t count, off64_t at)
{
    long delay = shared->microseconds * 1000L;
    if (shared->counts)
        __atomic_add_fetch(&shared->syncs, 1, __ATOMIC_RELAXED);
    struct timespec end;
    clock_gettime(CLOCK_MONOTONIC, &end);
    end.tv_sec += (end.tv_nsec + delay) / second;
    end.tv_nsec = (end.tv_nsec + delay) % second;
    long result = syscall(call, file, bytes, count, at);
    while (delay > 0 && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR)
        continue;
    return result;
}

int fsync(int file) { return slowly(SYS_fsync, file, NULL, 0, 0); }

int fdatasync(int file) { return slowly(SYS_fdatasync, file, NULL, 0, 0); }

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t at)
{
    if ((shared->microseconds > 0 || shared->counts) && (fcntl(file, F_GETFL) & O_DSYNC))
        return slowly(SYS_pwrite64, file, bytes, count, at);
    return syscall(SYS_pwrite64, file, bytes, count, at);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t at) { return pwrite64(file, bytes, count, at); }
