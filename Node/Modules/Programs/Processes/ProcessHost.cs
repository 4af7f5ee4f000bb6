using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Platform.Budget;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Runs WebAssembly programs in this process, without a node, like <c>ww run</c>. A program can use the session that it is started with,
/// which may belong to a remote cluster. Safe for concurrent use.
/// </summary>
internal sealed class ProcessHost : IAsyncDisposable
{
    private readonly ProcessTable _table;
    private readonly Executor.Client _executor;

    /// <summary>Creates a host without programs.</summary>
    /// <param name="options">The limits of the programs.</param>
    /// <param name="logs">Creates the logger for starts and ends of programs; null turns logging off.</param>
    /// <exception cref="WetwareOptionsException">An option cannot work.</exception>
    public ProcessHost(ProcessOptions? options = null, ILoggerFactory? logs = null)
    {
        options ??= ProcessOptions.Default;
        if (options.Reject() is { } reason)
        {
            throw new WetwareOptionsException(reason);
        }

        options = options.Within(MemoryBudget.Process);
        var logger = (logs ?? NullLoggerFactory.Instance).CreateLogger("Wetware");
        _table = new ProcessTable(options, logger);
        _executor = Executor.Client.Serve(
            new ExecutorServer(
                _table,
                new BytecodeStore(options, logger, _table.Shares),
                new ProcessGroup(ProcessTable.Root, new SessionBudget())
            )
        );
        Processes = new ProcessClient(_executor);
    }

    /// <summary>Starts, lists and kills the programs of this host.</summary>
    public ProcessClient Processes { get; }

    /// <summary>Kills the running programs, and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        await _table.DisposeAsync().ConfigureAwait(false);
        _executor.Dispose();
    }
}
