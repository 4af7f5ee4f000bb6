using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Core;
using Wetware.Linearizability.Scheduling;
using Wetware.Testing.Deterministic.Hooks;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>Prepares the worker, whose process belongs to the simulator, before the first run.</summary>
internal static class Isolation
{
    public static void Apply()
    {
        EntropyHooks.ControlOpenSsl();
        Environment.SetEnvironmentVariable("TMPDIR", FileSystem.TemporaryFolder);
        Environment.SetEnvironmentVariable("HOME", FileSystem.MountPoint);
        Console.SetIn(TextReader.Null);
        Console.SetOut(new ConsoleLog());
        Console.SetError(Console.Out);
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => ReportInvariant(thrown.Exception);

        // It starts a thread that waits in the real kernel.
        RuntimeHelpers.RunClassConstructor(
            typeof(Socket).Assembly.GetType("System.Net.Sockets.SocketAsyncEngine", throwOnError: true)!.TypeHandle
        );
        StopFinalizers();
    }

    /// <summary>A broken invariant is a bug even if the node survives it.</summary>
    private static void ReportInvariant(Exception thrown)
    {
        if (thrown is InvariantException && ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Fail(
                new InvariantException(
                    $"{thrown.Message.Split(": ", 2)[^1]}, on {OsProcess.Current.Computer.Name}\n{new StackTrace(2, fNeedFileInfo: true)}"
                )
            );
        }
    }

    private static void StopFinalizers()
    {
        var stopped = new TaskCompletionSource();
        Abandon(stopped);
        GC.Collect();
        Invariant.Check(stopped.Task.Wait(TimeSpan.FromMinutes(1)));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Abandon(TaskCompletionSource stopped) => GC.KeepAlive(new EndlessFinalizer(stopped));

    private sealed class EndlessFinalizer(TaskCompletionSource began)
    {
        ~EndlessFinalizer()
        {
            began.SetResult();
            Thread.Sleep(Timeout.Infinite);
        }
    }

    /// <summary>Puts what programs print into the merged log.</summary>
    private sealed class ConsoleLog : TextWriter
    {
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (ControlledThread.Current?.Owner is not OsProcess process)
            {
                return;
            }

            if (value == '\n')
            {
                process.Kernel.Write(process.Computer.Name, _line.ToString());
                _line.Clear();
            }
            else
            {
                _line.Append(value);
            }
        }
    }
}
