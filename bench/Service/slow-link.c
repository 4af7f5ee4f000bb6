// "slow-link DEVICE MICROSECONDS" creates a TUN device, prints a line, and returns each packet to the kernel after that time. It ends with
// its standard input. netem would do the same, but the kernels of many virtual machines lack it.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

// With this many packets on their way, further ones wait in the kernel.
enum { packets_max = 1024 };

static struct packet
{
    long due;
    long length;
    char bytes[65536];
} ring[packets_max];

static long nanoseconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000000L + now.tv_nsec;
}

static void require(int holds, const char *what)
{
    if (!holds)
    {
        perror(what);
        exit(1);
    }
}

int main(int count, char **arguments)
{
    require(count == 3, "usage: slow-link DEVICE MICROSECONDS");
    long delay = atol(arguments[2]) * 1000;
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(request.ifr_name, arguments[1], IFNAMSIZ - 1);
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    require(device >= 0 && ioctl(device, TUNSETIFF, &request) == 0, "/dev/net/tun");
    prctl(PR_SET_TIMERSLACK, 1);
    puts("ready");
    fflush(stdout);

    for (long first = 0, next = 0;;)
    {
        struct packet *oldest = &ring[first % packets_max];
        struct timespec left = {.tv_nsec = oldest->due - nanoseconds()};
        if (first < next && left.tv_nsec <= 0)
        {
            require(write(device, oldest->bytes, oldest->length) == oldest->length, "write");
            first++;
            continue;
        }

        struct pollfd inputs[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = device, .events = POLLIN}};
        ppoll(inputs, next - first < packets_max ? 2 : 1, first < next ? &left : NULL, NULL);
        if (inputs[0].revents)
            return 0;
        if (inputs[1].revents)
        {
            struct packet *newest = &ring[next++ % packets_max];
            newest->length = read(device, newest->bytes, sizeof newest->bytes);
            require(newest->length > 0, "read");
            newest->due = nanoseconds() + delay;
        }
    }
}
