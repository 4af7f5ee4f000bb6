using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Runs programs on the node. The programs of a session form a group, which is killed when the session's last owner is gone.
/// </summary>
/// <param name="table">The programs of the node.</param>
/// <param name="bytecode">Returns the bytecode of the node.</param>
internal sealed class ProcessesService(Lazy<ProcessTable> table, Func<BytecodeStore> bytecode) : IService
{
    public string Name => ServiceNames.Processes;

    public IServiceSession Open(SessionOpening session) => new ExecutorSession(table, bytecode, session.Rights);

    private sealed class ExecutorSession : IServiceSession
    {
        private readonly Executor.Client _owned;
        private readonly Executor.Client _borrowed;

        public ExecutorSession(Lazy<ProcessTable> table, Func<BytecodeStore> bytecode, SessionRights rights)
        {
            var group = new ProcessGroup(ProcessTable.Root, new SessionBudget(rights));
            _owned = new(rights.Serve(new LazyServer(NewServer, released: End)));
            _borrowed = new(rights.Serve(new LazyServer(NewServer)));
            Ended = group.Ended;

            // When the rights change, the programs end, because they hold capabilities that were granted by the old ones.
            var change = rights.Changed.UnsafeRegister(_ => End(), null);
            Ended.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => change.Unregister());

            ICapabilityServer NewServer() => new ExecutorServer(table.Value, bytecode(), group);

            void End()
            {
                // In this order, because a table that is created meanwhile starts no program in a group that has ended.
                group.End();
                if (table.IsValueCreated)
                {
                    table.Value.End(group);
                }
            }
        }

        public Task Ended { get; }

        public void Bind(Session.Builder wire, bool isOwner) => wire.SetExecutor(isOwner ? _owned : _borrowed);

        public void Dispose()
        {
            _owned.Dispose();
            _borrowed.Dispose();
        }
    }
}
