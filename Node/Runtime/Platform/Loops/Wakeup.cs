using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Wakes one sleeping thread. Each <see cref="Set"/> ends one <see cref="Wait"/>, and must not be repeated before that has happened, except
/// to stop the thread. The thread does not spin before it sleeps. Safe for concurrent use.
/// </summary>
/// <remarks>
/// On Linux this is a POSIX semaphore, which takes one system call on each side. An <see cref="AutoResetEvent"/> signals while it holds a
/// mutex. A woken thread on the same processor then runs, blocks on that mutex, and runs again only when its waker goes to sleep.
/// </remarks>
internal sealed unsafe partial class Wakeup : IDisposable
{
    // EINTR, and the size of sem_t in glibc and musl.
    private const int Interrupted = 4;
    private const int SemaphoreWords = 4;

    private readonly long[] _semaphore = GC.AllocateArray<long>(SemaphoreWords, pinned: true);

    // Null if the semaphore is used.
    private readonly AutoResetEvent? _event;

    public Wakeup()
    {
        fixed (long* semaphore = _semaphore)
        {
            _event = OperatingSystem.IsLinux() && Initialize(semaphore, isShared: 0, value: 0) == 0 ? null : new(false);
        }
    }

    public void Set()
    {
        fixed (long* semaphore = _semaphore)
        {
            Invariant.Check(_event?.Set() ?? (Post(semaphore) == 0));
        }
    }

    public void Wait()
    {
        if (_event is not null)
        {
            _event.WaitOne();
            return;
        }

        fixed (long* semaphore = _semaphore)
        {
            while (Take(semaphore) != 0)
            {
                Invariant.Check(Marshal.GetLastPInvokeError() == Interrupted);
            }
        }
    }

    // Disposes the event, if one is used. The POSIX semaphore needs no cleanup, because it has no resources besides its memory.
    public void Dispose() => _event?.Dispose();

    [LibraryImport("libc", EntryPoint = "sem_init")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Initialize(long* semaphore, int isShared, uint value);

    [LibraryImport("libc", EntryPoint = "sem_post")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Post(long* semaphore);

    [LibraryImport("libc", EntryPoint = "sem_wait", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Take(long* semaphore);
}
