using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Runs programs on the node. The programs of a session form a group, which is killed when the session's last owner is gone.
/// </summary>
/// <param name="table">The programs of the node; owned.</param>
/// <param name="bytecode">The bytecode of the node.</param>
internal sealed class ProcessesService(ProcessTable table, BytecodeStore bytecode) : IService
{
    public string Name => ServiceNames.Processes;

    public IServiceSession Open(SessionOpening session) => new ExecutorSession(table, bytecode, session.Rights);

    public ValueTask DisposeAsync() => table.DisposeAsync();

    private sealed class ExecutorSession : IServiceSession
    {
        private readonly Executor.Client _owned;
        private readonly Executor.Client _borrowed;

        public ExecutorSession(ProcessTable table, BytecodeStore bytecode, SessionRights rights)
        {
            var group = new ProcessGroup(ProcessTable.Root, new SessionBudget(rights));
            _owned = rights.Serve<Executor.Client>(new ExecutorServer(table, bytecode, group, isHolder: true));
            _borrowed = rights.Serve<Executor.Client>(new ExecutorServer(table, bytecode, group));
            Ended = group.Ended;
            EndWith(rights, table, group);
        }

        public Task Ended { get; }

        public void Bind(Session.Builder wire, bool isOwner) => wire.SetExecutor(isOwner ? _owned : _borrowed);

        /// <summary>When the rights change, the programs end, because they hold capabilities that were granted by the old ones.</summary>
        private static void EndWith(SessionRights rights, ProcessTable table, ProcessGroup group)
        {
            var change = rights.Changed.UnsafeRegister(_ => table.End(group), null);
            _ = group.Ended.ContinueWith(_ => change.Unregister(), TaskScheduler.Default);
        }

        public void Dispose()
        {
            _owned.Dispose();
            _borrowed.Dispose();
        }
    }
}
