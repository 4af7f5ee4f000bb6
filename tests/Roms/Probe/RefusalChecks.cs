using System.Diagnostics.Metrics;
using System.Diagnostics.Tracing;
using System.Net;
using System.Reflection;
using System.Text;

namespace Probe;

/// <summary>Calls that the runtime for browsers only pretends to make. Needs the empty, writable folder <c>out</c>.</summary>
internal static class RefusalChecks
{
    public static void Run()
    {
        using var unset = new AutoResetEvent(false);
        using var set = new ManualResetEvent(true);
        using var stop = new CancellationTokenSource();
        Refused("WaitOne", () => unset.WaitOne());
        Refused("WaitOne", () => stop.Token.WaitHandle.WaitOne(10));
        Refused("WaitAny", () => WaitHandle.WaitAny([unset]));
        Refused("WaitAll", () => WaitHandle.WaitAll([unset, set]));

        // A refused wait leaves nothing behind that could take the signal.
        Check.That(unset.Set() && unset.WaitOne() && !unset.WaitOne(0));
        Refused("SpinUntil", static () => SpinWait.SpinUntil(static () => false));
        Refused("Thread.Sleep", static () => Thread.Sleep(Timeout.InfiniteTimeSpan));
        Refused("Mutex", static () => new Mutex(initiallyOwned: true, "tea").Dispose());
        Refused("Mutex", static () => Mutex.TryOpenExisting("tea", out _));
        Refused("WaitForPendingFinalizers", GC.WaitForPendingFinalizers);

        using var file = File.Create("out/file");
        var secret = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Refused("FileStream.Lock", () => file.Lock(0, 1));
        Refused("FileStream.Unlock", () => file.Unlock(0, 1));
        Refused("UnixCreateMode", () => _ = new FileStreamOptions { UnixCreateMode = secret });
        Refused("UnixCreateMode", () => Directory.CreateDirectory("out/folder", secret));
        Refused("UnixFileMode", static () => File.GetUnixFileMode("out/file"));
        Refused("CreateHardLink", static () => File.CreateHardLink("out/link", "out/file"));
        Check.Throws<UnauthorizedAccessException>(() => File.SetUnixFileMode("out/file", secret));
        Check.Equal("out/file", string.Concat(Directory.GetFileSystemEntries("out")));
        Refused("AvailableFreeSpace", static () => _ = new DriveInfo("/").AvailableFreeSpace);

        Refused("MachineName", static () => _ = Environment.MachineName);
        Refused("UserName", static () => _ = Environment.UserName);
        Refused("ProcessId", static () => _ = Environment.ProcessId);
        Refused("ProcessId", static () => _ = new System.Diagnostics.TraceEventCache().ProcessId);
        var domain = typeof(Environment).GetProperty(nameof(Environment.UserDomainName))!;
        Refused("UserDomainName", () => domain.GetValue(null, BindingFlags.DoNotWrapExceptions, null, null, null));
        Refused("GetHostName", static () => Dns.GetHostName());
        Check.Throws<PlatformNotSupportedException>(static () => Console.CancelKeyPress += static (_, _) => { });

        Refused("Normalize", static () => "e\u0301".Normalize());
        Refused("Normalize", static () => "é".Normalize(NormalizationForm.FormD));
        Refused("IsNormalized", static () => "e\u0301".IsNormalized());
        Refused("Normalize", static () => "e\u0301".AsSpan().TryNormalize(new char[2], out _));

        Refused("WorkingSet", static () => _ = Environment.WorkingSet);
        Refused("CpuUsage", static () => _ = Environment.CpuUsage);
        Refused("MonitoringTotalProcessorTime", static () => _ = AppDomain.CurrentDomain.MonitoringTotalProcessorTime);
        Refused("GetTotalPauseDuration", static () => GC.GetTotalPauseDuration());
        Refused("CompletedWorkItemCount", static () => _ = ThreadPool.CompletedWorkItemCount);
        Refused("MeterListener", static () => new MeterListener().Start());
        Refused("EventListener", static () => new Listener().Dispose());
    }

    private static void Refused(string name, Action call)
    {
        var message = Check.Throws<PlatformNotSupportedException>(call, name).Message;
        Check.That(message.Contains(name, StringComparison.Ordinal), $"'{message}' should name {name}");
    }

    private sealed class Listener : EventListener;
}
