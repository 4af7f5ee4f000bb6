using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Runs WebAssembly programs on a node. They end with the session that started them. Safe for concurrent use. Every method throws <see
/// cref="WetwareException"/> if the node refuses the call or is lost.
/// </summary>
// A semaphore whose wait handle is not used has no resources to release.
#pragma warning disable CA1001
public sealed class ProcessClient
#pragma warning restore CA1001
{
    /// <summary>
    /// Bytecode of at least this size is sent one call at a time, because a node closes a connection that makes it buffer too much.
    /// </summary>
    private const int LargeBytes = 8 << 20;

    /// <summary>The maximum number of attempts to send large bytecode to a node that answers that it is overloaded.</summary>
    private const int AttemptsMax = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _large = new(1);
    private readonly Func<Executor.Client> _executor;

    internal ProcessClient(Executor.Client executor)
        : this(() => executor) { }

    /// <param name="executor">
    /// Returns the executor (the capability that starts programs) of the node to which the session is connected at that moment.
    /// </param>
    internal ProcessClient(Func<Executor.Client> executor) => _executor = executor;

    /// <summary>Starts a program.</summary>
    /// <param name="bytecode">A module that exports <c>_start</c>.</param>
    /// <param name="request">The arguments and streams of the program.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<RemoteProcess> StartAsync(
        ReadOnlyMemory<byte> bytecode,
        ProcessRequest request,
        CancellationToken cancellationToken = default
    ) =>
        WithPermitAsync(
            bytecode.Length,
            async () =>
            {
                ArgumentNullException.ThrowIfNull(request);
                var call = _executor().ExecRequest();
                call.Params.SetBytecode(bytecode.Span);
                call.Params.Ppid = request.Parent;
                Write(call.Params.InitLaunch(), request);
                TextList.Write(call.Params.InitArgs(request.Arguments.Count), request.Arguments);
                TextList.Write(call.Params.InitEnv(request.Environment.Count), Entries(request));
                request.Session?.Write(call.Params.InitSession(), request.Grant);
                using var streams = new StandardStreams(request, call.Params.InitStdio());
                using var answer = call.Send(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return new RemoteProcess(results.Process.AddRef(), results.Pid, Read(results.Cid.Span), streams);
            },
            cancellationToken
        );

    /// <summary>Starts a program whose bytecode is in the node's cache, or is a blob.</summary>
    public Task<RemoteProcess> StartAsync(Cid cid, ProcessRequest request, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentNullException.ThrowIfNull(request);
                var call = _executor().ExecCachedRequest();
                call.Params.SetCid(cid.Span);
                call.Params.Ppid = request.Parent;
                Write(call.Params.InitLaunch(), request);
                TextList.Write(call.Params.InitArgs(request.Arguments.Count), request.Arguments);
                TextList.Write(call.Params.InitEnv(request.Environment.Count), Entries(request));
                request.Session?.Write(call.Params.InitSession(), request.Grant);
                using var streams = new StandardStreams(request, call.Params.InitStdio());
                using var answer = call.Send(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return new RemoteProcess(results.Process.AddRef(), results.Pid, Read(results.Cid.Span), streams);
            },
            cancellationToken
        );

    /// <summary>Whether the node has the programs module.</summary>
    internal async Task<bool> IsServedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ListAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Unsupported or FailureReason.Denied)
        {
            return failure.Reason == FailureReason.Denied;
        }
    }

    /// <summary>The running programs, parents before their children.</summary>
    public Task<IReadOnlyList<ProcessInfo>> ListAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _executor().List(cancellationToken);
                var processes = new List<ProcessInfo>();
                foreach (var wire in (await answer.ConfigureAwait(false)).Processes)
                {
                    processes.Add(
                        new ProcessInfo(
                            wire.Pid,
                            wire.Ppid,
                            Read(wire.Cid.Span),
                            TextList.Read(wire.Argv),
                            DateTimeOffset.FromUnixTimeMilliseconds(wire.Time)
                        )
                    );
                }

                return (IReadOnlyList<ProcessInfo>)processes;
            },
            cancellationToken
        );

    /// <summary>Kills a program and its descendants.</summary>
    public Task KillAsync(uint pid, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _executor().Kill(pid, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Returns the last 1,024 bytes that a running program has written, output and errors together.</summary>
    /// <exception cref="WetwareException">The program has ended, or belongs to another account.</exception>
    public Task<byte[]> TailAsync(uint pid, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _executor().Tail(pid, cancellationToken);
                return (await answer.ConfigureAwait(false)).Output.ToArray();
            },
            cancellationToken
        );

    /// <summary>Stores bytecode in the node's cache.</summary>
    /// <returns>The id with which it can be started.</returns>
    public Task<Cid> PutAsync(ReadOnlyMemory<byte> bytecode, CancellationToken cancellationToken = default) =>
        WithPermitAsync(
            bytecode.Length,
            async () =>
            {
                using var cache = _executor().Cache(cancellationToken);
                using var answer = cache.Pipeline.Cache.Put(bytecode.Span, cancellationToken);
                return Read((await answer.ConfigureAwait(false)).Cid.Span);
            },
            cancellationToken
        );

    /// <summary>Whether the node's cache contains the bytecode.</summary>
    public Task<bool> HasAsync(Cid cid, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var cache = _executor().Cache(cancellationToken);
                using var answer = cache.Pipeline.Cache.Has(cid.Span, cancellationToken);
                return (await answer.ConfigureAwait(false)).Has;
            },
            cancellationToken
        );

    /// <summary>Makes a call that carries bytecode. Calls with large bytecode run one at a time.</summary>
    private async Task<T> WithPermitAsync<T>(int bytes, Func<Task<T>> call, CancellationToken cancellationToken)
    {
        if (bytes < LargeBytes)
        {
            return await RpcFailures.TranslateAsync(call, cancellationToken).ConfigureAwait(false);
        }

        await _large.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var retry = new Retry(s_pause) { DelayMax = 4 * s_pause, HasJitter = false };
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return await RpcFailures.TranslateAsync(call, cancellationToken).ConfigureAwait(false);
                }
                catch (RpcException busy) when (busy.Type == RpcErrorType.Overloaded && attempt < AttemptsMax)
                {
                    // Wait and retry: the node releases the memory of the previous call only a moment after it has answered that call.
                    await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            _large.Release();
        }
    }

    private static void Write(Launch.Builder wire, ProcessRequest request)
    {
        wire.SetEngine(request.Engine);
        wire.SetFunction(request.Function);
    }

    private static string[] Entries(ProcessRequest request) => [.. request.Environment.Select(static pair => $"{pair.Key}={pair.Value}")];

    private static Cid Read(ReadOnlySpan<byte> bytes) => Cid.TryFromBytes(bytes, out var cid) ? cid : default;
}
