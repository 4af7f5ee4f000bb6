using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Core;
using Wetware.Linearizability.Scheduling;
using Wetware.Testing.Deterministic.Hooks;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Prepares the worker (the child process that runs the simulations) before its first run, by isolating it from the real host.
/// </summary>
internal static class Isolation
{
    public static void Apply()
    {
        CoverageCounters.Open(AppContext.BaseDirectory);
        EntropyHooks.ControlOpenSsl();
        Environment.SetEnvironmentVariable("TMPDIR", FileSystem.TemporaryFolder);
        Environment.SetEnvironmentVariable("HOME", FileSystem.MountPoint);
        Console.SetIn(TextReader.Null);
        Console.SetOut(new ConsoleLog());
        Console.SetError(Console.Out);
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => ReportInvariant(thrown.Exception);
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => NoteAssertion(thrown.Exception);
        DiagnosticListener.AllListeners.Subscribe(new HostingEvents());

        // Initialize the socket engine before any run: it starts a thread that waits in the real kernel.
        RuntimeHelpers.RunClassConstructor(
            typeof(Socket).Assembly.GetType("System.Net.Sockets.SocketAsyncEngine", throwOnError: true)!.TypeHandle
        );
        StopFinalizers();
    }

    /// <summary>
    /// Fails the run when an InvariantException is thrown, because a broken invariant is a bug even if the node survives it.
    /// </summary>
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

    private static void NoteAssertion(Exception thrown)
    {
        if (FailedAssertions.IsAssertion(thrown.GetType()) && ControlledThread.Current?.Owner is OsProcess { Kernel: var kernel })
        {
            kernel.Call(() => kernel.Runtime.Assertions.Note(thrown));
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

    /// <summary>Notifies each simulated process of the generic hosts (IHost) that it builds.</summary>
    private sealed class HostingEvents : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
    {
        private static Action<object?>? Handler => (ControlledThread.Current?.Owner as OsProcess)?.OnHosting;

        public void OnNext(DiagnosticListener value)
        {
            if (value.Name == "Microsoft.Extensions.Hosting" && Handler is not null)
            {
                value.Subscribe(this);
            }
        }

        public void OnNext(KeyValuePair<string, object?> value) => Handler?.Invoke(value.Value);

        public void OnError(Exception error) { }

        public void OnCompleted() { }
    }

    /// <summary>Puts the console output of simulated programs into the run's merged log of all hosts.</summary>
    private sealed class ConsoleLog : TextWriter
    {
        private readonly StringBuilder _line = new();

        /// <summary>
        /// Whether the current message counts as the application's own. A message of the console logger does if its heading, such as
        /// <c>info: Shop.Orders[0]</c>, names a category of the user's code or an error level. Output that does not come from that logger
        /// always does.
        /// </summary>
        private bool _isOfApplication;

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (ControlledThread.Current?.Owner is not OsProcess process)
            {
                return;
            }

            if (value == '\n')
            {
                var line = _line.ToString();
                var isHeading = line.Split(": ", 2) is ["trce" or "dbug" or "info" or "warn" or "fail" or "crit", _];
                _isOfApplication = isHeading
                    ? line[0] is 'f' or 'c' || RunLog.IsOfApplication(line["info: ".Length..])
                    : _isOfApplication || !line.StartsWith("      ", StringComparison.Ordinal);
                process.Kernel.Write(process.Computer.Name, line, _isOfApplication && !isHeading);
                _line.Clear();
            }
            else
            {
                _line.Append(value);
            }
        }
    }
}
