using Wetware.Tooling.Processes;

namespace Wetware.Testing;

/// <summary>Sends signals to processes that may have ended already.</summary>
internal static class Signals
{
    /// <param name="name">The name of the signal, without SIG.</param>
    /// <param name="processId">A process that the test has started.</param>
    public static void Send(string name, int processId) => ChildProcess.Signal(name, processId);
}
