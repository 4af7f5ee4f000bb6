using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Runs programs on the node. The programs of a session form a group, which is killed when the session's own executor (the capability that
/// starts programs) is released. Borrowed copies of the session do not keep the group alive.
/// </summary>
/// <param name="table">The programs of the node.</param>
/// <param name="bytecode">Returns the node's cache of bytecode.</param>
/// <param name="guard">The node's guard, which catches the exceptions of callbacks.</param>
internal sealed class ProcessesService(Lazy<ProcessTable> table, Func<BytecodeStore> bytecode, Guard guard) : ISessionService
{
    public string Name => ServiceNames.Processes;

    public SessionPart Open(SessionContext session)
    {
        var group = new ProcessGroup(ProcessTable.Root, new SessionBudget(session.Rights));

        // When the rights change, the programs end, because they hold capabilities that were granted by the old ones.
        var change = guard.Register(End, session.Revoked);
        guard.ContinueAfter(group.Ended, () => change.Unregister());
        return new(new LazyServer(NewServer, released: End)) { Borrowed = new LazyServer(NewServer), Ended = group.Ended };

        ICapabilityServer NewServer() => new ExecutorServer(table.Value, bytecode(), group);

        void End()
        {
            // The group ends before the table is checked. If the table is created in between, it starts no program in the ended group.
            group.End();
            if (table.IsValueCreated)
            {
                table.Value.End(group);
            }
        }
    }
}
