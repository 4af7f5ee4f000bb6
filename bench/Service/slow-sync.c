// A preloaded library that makes each sync, and each synchronous write, last a minimum time. The file that SYNC_DELAY_FILE names holds
// that time as an int of microseconds, and can change while the process runs.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const long second = 1000000000;
static const volatile int *microseconds;

__attribute__((constructor)) static void map_delay(void)
{
    int file = open(getenv("SYNC_DELAY_FILE"), O_RDONLY);
    microseconds = mmap(NULL, sizeof *microseconds, PROT_READ, MAP_SHARED, file, 0);
    if (microseconds == MAP_FAILED)
        abort();
    close(file);
}

static long slowly(long call, int file, const void *bytes, size_t count, off64_t at)
{
    long delay = *microseconds * 1000L;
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
    if (*microseconds > 0 && (fcntl(file, F_GETFL) & O_DSYNC))
        return slowly(SYS_pwrite64, file, bytes, count, at);
    return syscall(SYS_pwrite64, file, bytes, count, at);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t at) { return pwrite64(file, bytes, count, at); }
