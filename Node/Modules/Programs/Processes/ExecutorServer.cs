using Wetware.Capnp;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using TextReader = Wetware.Capnp.TextReader;

namespace Wetware.Host.Services.Processes;

/// <summary>Serves an executor: the capability that starts programs. The programs that it starts form one process group.</summary>
/// <param name="table">The programs of the node.</param>
/// <param name="bytecode">The node's cache of bytecode, and its compiler.</param>
/// <param name="group">The group of the programs that it starts.</param>
/// <param name="isHolder">Whether the group ends with the last reference to this object.</param>
internal sealed class ExecutorServer(ProcessTable table, BytecodeStore bytecode, ProcessGroup group, bool isHolder = false)
    : Executor.IServer,
        IDisposable
{
    private bool ReadsBlobs => group.Budget.Rights?.Allows(ServiceNames.Blobs, GrantText.Read, "") ?? false;

    public async ValueTask ExecAsync(CallContext<Executor.ExecParams.Reader, Executor.ExecResults.Builder> call)
    {
        var wire = call.Params;
        if (bytecode.Put(wire.Bytecode.Span) is not { } cid || !bytecode.TryGet(cid, ReadsBlobs, out var bytes))
        {
            throw new WetwareException(FailureReason.TooLarge, "the bytecode is larger than the node's cache");
        }

        var process = await StartAsync(cid, bytes, wire.Args, wire.Env, wire.Stdio, wire.Session, wire.Launch, wire.Ppid, call.Cancellation)
            .ConfigureAwait(false);
        using var client = Process.Client.Serve(new ProcessServer(table, process));
        call.Results.SetProcess(client);
        call.Results.Pid = process.Pid;
        call.Results.SetCid(cid.Span);
    }

    public async ValueTask ExecCachedAsync(CallContext<Executor.ExecCachedParams.Reader, Executor.ExecCachedResults.Builder> call)
    {
        var wire = call.Params;
        var cid = Cid.TryFromBytes(wire.Cid.Span, out var given) ? given : default;
        var bytes = await bytecode.FindAsync(cid, ReadsBlobs, call.Cancellation).ConfigureAwait(false);
        var process = await StartAsync(cid, bytes, wire.Args, wire.Env, wire.Stdio, wire.Session, wire.Launch, wire.Ppid, call.Cancellation)
            .ConfigureAwait(false);
        using var client = Process.Client.Serve(new ProcessServer(table, process));
        call.Results.SetProcess(client);
        call.Results.Pid = process.Pid;
        call.Results.SetCid(cid.Span);
    }

    public ValueTask CacheAsync(CallContext<Executor.CacheParams.Reader, Executor.CacheResults.Builder> call)
    {
        using var cache = BytecodeCache.Client.Serve(new BytecodeCacheServer(bytecode, ReadsBlobs));
        call.Results.SetCache(cache);
        return ValueTask.CompletedTask;
    }

    public ValueTask ListAsync(CallContext<Executor.ListParams.Reader, Executor.ListResults.Builder> call)
    {
        var processes = table.List(group);
        var wire = call.Results.InitProcesses(processes.Count);
        for (var i = 0; i < processes.Count; i++)
        {
            var info = wire[i];
            info.Pid = processes[i].Pid;
            info.Ppid = processes[i].Parent;
            info.SetCid(processes[i].Cid.Span);
            info.Time = processes[i].Began.ToUnixTimeMilliseconds();
            TextList.Write(info.InitArgv(processes[i].Arguments.Count), processes[i].Arguments);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask KillAsync(CallContext<Executor.KillParams.Reader, Executor.KillResults.Builder> call)
    {
        table.Kill(Find(call.Params.Pid));
        return ValueTask.CompletedTask;
    }

    public ValueTask TailAsync(CallContext<Executor.TailParams.Reader, Executor.TailResults.Builder> call)
    {
        call.Results.SetOutput(Find(call.Params.Pid).Tail?.Read());
        return ValueTask.CompletedTask;
    }

    public ValueTask LeaseAsync(CallContext<Executor.LeaseParams.Reader, Executor.LeaseResults.Builder> call)
    {
        using var lease = Executor.Client.Serve(new ExecutorServer(table, bytecode, table.Lease(group), isHolder: true));
        call.Results.SetExecutor(lease);
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        if (isHolder)
        {
            table.End(group);
        }
    }

    private async Task<GuestProcess> StartAsync(
        Cid cid,
        byte[] bytes,
        PointerListReader<TextReader> args,
        PointerListReader<TextReader> env,
        Stdio.Reader stdio,
        Session.Reader session,
        Launch.Reader launch,
        uint parent,
        CancellationToken cancellationToken
    )
    {
        string[] arguments = [cid.ToString(), .. TextList.Read(args)];
        var environment = ProgramCodec.ReadEnvironment(TextList.Read(env));
        if (
            arguments.Sum(static text => (long)text.Length) + environment.Sum(static pair => (long)pair.Key.Length + pair.Value.Length)
                > Limits.ProcessTextMax
            || arguments.Any(static text => text.Contains('\0', StringComparison.Ordinal))
        )
        {
            throw new WetwareException(
                FailureReason.TooLarge,
                $"arguments and environment have at most {Limits.ProcessTextMax} characters, none of them NUL"
            )
            {
                Limit = ExceededLimit.Of(Limits.ProcessTextMax),
            };
        }

        var streams = ProcessStreams.From(stdio);
        // The program gets its own executor. A reference to its starter's executor would keep the starter's process group alive.
        var hasExecutor = !session.Executor.Capability.IsNull;
        var capabilities = HeldSession.WithoutExecutor(session);
        try
        {
            var function = PeerText.Read(launch.Function);
            var module = await bytecode
                .Compiler.CompileAsync(cid, bytes, PeerText.Read(launch.Engine), group.Budget.Account, cancellationToken)
                .ConfigureAwait(false);
            return table.Start(
                new ProcessSpec(cid, module, arguments, environment, streams, capabilities, NewExecutor)
                {
                    HasExecutor = hasExecutor,
                    WallTimeMax = launch.Milliseconds > 0 ? TimeSpan.FromMilliseconds(Math.Min(launch.Milliseconds, int.MaxValue)) : null,
                    Entry = EntryPoint.Of(module, function, arguments[1..]),
                },
                group,
                parent
            );
        }
        catch
        {
            streams.Dispose();
            capabilities.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Creates the executor with which a program starts children. When the account's rights change, the executor is revoked, just as the
    /// program is ended.
    /// </summary>
    public Executor.Client NewExecutor(uint child)
    {
        var executor = new ExecutorServer(table, bytecode, new ProcessGroup(child, group.Budget));
        return group.Budget.Rights is { } rights ? rights.Serve<Executor.Client>(executor) : Executor.Client.Serve(executor);
    }

    private GuestProcess Find(uint pid) =>
        table.TryFind(group, pid, out var process)
            ? process
            : throw new WetwareException(FailureReason.NotFound, $"there is no process {pid}");
}
