using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// A started program. Disposing this object does not end the program; the end of the session does. Safe for concurrent use.
/// </summary>
public sealed class RemoteProcess : IDisposable
{
    private readonly Process.Client _process;
    private readonly StandardStreams? _streams;

    internal RemoteProcess(Process.Client process, uint pid, Cid cid, StandardStreams? streams = null)
    {
        _streams = streams;
        _process = process;
        Pid = pid;
        Cid = cid;
    }

    /// <summary>Its number on the node.</summary>
    public uint Pid { get; }

    /// <summary>The content id of its bytecode, with which it can be started again.</summary>
    public Cid Cid { get; }

    /// <summary>Waits until the program has ended, for any reason. Its output has then been written.</summary>
    /// <exception cref="WetwareException">
    /// The node was lost; or the program has succeeded, but <see cref="ProcessRequest.Output"/> has failed to take its output.
    /// </exception>
    public Task<ProcessOutcome> WaitAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _process.Wait(cancellationToken);
                var end = await answer.ConfigureAwait(false);

                // A program learns of a failed write only at a later one, so after its last write it can still end in success.
                if (end is { ExitCode: 0, Ending: Ending.Exited } && _streams?.OutputFailure is { } lost)
                {
                    throw new WetwareException(FailureReason.Storage, $"the program's output could not be written: {lost.Message}", lost);
                }

                return new ProcessOutcome(end.ExitCode, (ProcessEnding)end.Ending, end.Reason.ToString())
                {
                    Results = end.Results.ToString(),
                };
            },
            cancellationToken
        );

    /// <summary>Kills the program and its descendants. Does nothing if it has ended.</summary>
    /// <exception cref="WetwareException">The node was lost.</exception>
    public Task KillAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _process.Kill(cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    internal void Write(Anchor.Value.Builder wire) => wire.SetProcess(_process);

    /// <summary>Releases the reference to the program.</summary>
    public void Dispose() => _process.Dispose();
}
