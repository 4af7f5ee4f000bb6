using System.Net;
using System.Net.Sockets;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Health;

/// <summary>
/// Finds out what happens when this node connects to a member. It opens connections of its own, because a lost packet stalls everything
/// behind it on its connection, and the pooled connections carry Raft's messages. Safe for concurrent use.
/// </summary>
/// <remarks>
/// The full check logs in, and sends a large message each way. Three faults leave it without an answer: a dead link, a frozen process, and
/// a link that loses large packets, such as those of the TLS handshake. The small check tells them apart: it connects and at once ends its
/// side of the stream. On a dead link, it cannot connect. For a frozen process, the kernel accepts, and nothing closes the other side. A
/// running process closes it, and none of these packets has a payload.
/// <para>
/// An overloaded process, at either end, can also pass one small check and miss the full one. So the link is blamed only if two full checks
/// stand still at the same large step, while one small check after another passes.
/// </para>
/// </remarks>
internal sealed class LinkProbe(PeerPool pool, NodeId member, PeerId peer)
{
    /// <summary>The size of the large test message. It exceeds a jumbo frame, so the message fills packets at any MTU.</summary>
    public const int LargeBytes = 16 << 10;

    /// <summary>
    /// The maximum number of a member's addresses that are probed. A host announces an address for each of its interfaces.
    /// </summary>
    private const int AddressesMax = 8;

    /// <summary>
    /// The small checks that must pass beside a full check that stands still. A process that has run this often could have finished a login.
    /// </summary>
    private const int SmallChecks = 5;

    /// <summary>The time from the start of one of those checks to the next, so that they cover most of the probe.</summary>
    private static readonly TimeSpan s_smallInterval = TimeSpan.FromSeconds(0.35);

    /// <summary>How long a step of the full check must have lasted to count as standing still.</summary>
    private static readonly TimeSpan s_stuck = TimeSpan.FromSeconds(1);

    /// <summary>The time limit of a probe.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long the full check runs before the small one starts. The small one is delayed because the member logs it as a failed handshake.
    /// </summary>
    private static readonly TimeSpan s_headStart = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The precedence of the results for a member's addresses. The first state that any address has becomes the state of the link.
    /// </summary>
    private static readonly LinkState[] s_precedence =
    [
        LinkState.Up,
        LinkState.LosingLargePackets,
        LinkState.Refused,
        LinkState.Unknown,
        LinkState.Stopped,
        LinkState.Unreachable,
    ];

    private enum Step
    {
        Handshake,
        SmallMessage,
        LargeRequest,
        LargeReply,
    }

    /// <summary>Probes all addresses at once. The link is up if one of them works.</summary>
    public async Task<LinkHealth> RunAsync(IEnumerable<Multiaddr> addresses, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_limit, pool.Time);
        var checks = addresses.Where(PeerPool.IsDialled).Take(AddressesMax).Select(address => CheckAsync(address, limit.Token)).ToList();
        List<LinkHealth> found = [];
        await foreach (var check in Task.WhenEach(checks).ConfigureAwait(false))
        {
            found.Add(await check.ConfigureAwait(false));
            if (found[^1].State == LinkState.Up)
            {
                break;
            }
        }

        await limit.CancelAsync().ConfigureAwait(false);
        return stop.IsCancellationRequested
            ? Verdict(LinkState.Unknown, "this node is stopping")
            : found.MinBy(static one => Array.IndexOf(s_precedence, one.State))
                ?? Verdict(LinkState.Unreachable, "it has no address that can be dialed");
    }

    private async Task<LinkHealth> CheckAsync(Multiaddr address, CancellationToken limit)
    {
        var at = Endpoints.WithoutPeer(address);
        var first = new FullCheck(pool, member, peer, address, limit);
        await ((Task)first.Result.WaitAsync(s_headStart, pool.Time, limit)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var endPoint = address.TrySplitCircuit(out _) ? null : Endpoints.ToEndPoint(address);
        if (first.Result.IsCompleted || endPoint is not (IPEndPoint or DnsEndPoint))
        {
            return await first.Result.ConfigureAwait(false) ?? Verdict(LinkState.Unreachable, $"no answer from {at}");
        }

        var small = CheckSmallAsync(endPoint, at, limit);
        if (await Task.WhenAny(first.Result, small).ConfigureAwait(false) != small && await first.Result.ConfigureAwait(false) is { } late)
        {
            return late;
        }

        if (await small.ConfigureAwait(false) is { } fault)
        {
            return fault;
        }

        // Start a second check on a new connection. The link may have been down a moment ago, and TCP waits long before it retransmits.
        var second = new FullCheck(pool, member, peer, address, limit);
        var ended = Task.WhenAny(first.Result, second.Result).Unwrap();
        var passed = 0;
        for (var pause = Pause(); passed < SmallChecks && await Task.WhenAny(ended, pause).ConfigureAwait(false) != ended; passed++)
        {
            pause = Pause();
            if (await CheckSmallAsync(endPoint, at, limit).ConfigureAwait(false) is not null)
            {
                break;
            }
        }

        if (await ended.ConfigureAwait(false) is { } result)
        {
            return result;
        }

        var isStuck = passed == SmallChecks && first.Current == second.Current && pool.Time.GetElapsedTime(second.Since) >= s_stuck;
        return second.Current switch
        {
            Step.Handshake when isStuck => Lost("the handshake"),
            Step.LargeRequest when isStuck => Lost("a large message to it"),
            Step.LargeReply when isStuck => Lost("a large message from it"),
            _ => Verdict(LinkState.Unknown, $"{at} answers too slowly to be judged; either host may be overloaded"),
        };

        Task Pause() => Task.Delay(s_smallInterval, pool.Time, limit);

        LinkHealth Lost(string what) => Verdict(LinkState.LosingLargePackets, $"{at} answers small packets, but {what} does not arrive");
    }

    /// <summary>Runs the small check. Returns the fault that it found, or null if a running process has answered.</summary>
    private async Task<LinkHealth?> CheckSmallAsync(EndPoint endPoint, Multiaddr at, CancellationToken limit)
    {
        var isConnected = false;
        try
        {
            var stream = await pool.Network.ConnectAsync(endPoint, limit).ConfigureAwait(false);
            await using (stream.ConfigureAwait(false))
            {
                if (stream is not NetworkStream { Socket: var socket })
                {
                    // A test cluster's link has no socket and never loses only large packets, so leave the verdict to the full check.
                    await Task.Delay(Timeout.InfiniteTimeSpan, pool.Time, limit).ConfigureAwait(false);
                    return null;
                }

                isConnected = true;
                socket.Shutdown(SocketShutdown.Send);
                _ = await stream.ReadAsync(new byte[1], limit).ConfigureAwait(false);
                return null;
            }
        }
        catch (OperationCanceledException)
        {
            return isConnected
                ? Verdict(LinkState.Stopped, $"its process at {at} does not answer: it is frozen, or still starting")
                : Verdict(LinkState.Unreachable, $"no answer from {at}");
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            // A TCP reset on an established connection also shows that a process is running.
            return isConnected ? null : Classify(member, at, failure);
        }
    }

    private LinkHealth Verdict(LinkState state, string detail) => new(member, state, detail);

    private static LinkHealth Classify(NodeId member, Multiaddr at, Exception failure) =>
        (failure is WetwareException ? failure.InnerException as SocketException ?? failure : failure) switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => new(
                member,
                LinkState.Stopped,
                $"nothing listens at {at}"
            ),
            SocketException when at.TryFind(MultiaddrProtocol.Unix, out _) => new(member, LinkState.Stopped, $"nothing listens at {at}"),
            SocketException { SocketErrorCode: not SocketError.ConnectionReset } socket => new(
                member,
                LinkState.Unreachable,
                $"{at}: {socket.Message}"
            ),
            OtherPeerException => new(member, LinkState.Stopped, $"another node runs at {at}"),
            _ => new(member, LinkState.Refused, failure.Message),
        };

    /// <summary>One attempt to log in, and to send a large message each way.</summary>
    private sealed class FullCheck
    {
        public FullCheck(PeerPool pool, NodeId member, PeerId peer, Multiaddr address, CancellationToken limit) =>
            Result = RunAsync(pool, member, peer, address, limit);

        /// <summary>The result of the check; null if it timed out.</summary>
        public Task<LinkHealth?> Result { get; }

        /// <summary>The step that the check is waiting for, or was waiting for when it ended.</summary>
        public Step Current { get; private set; }

        /// <summary>The timestamp at which that step began.</summary>
        public long Since { get; private set; }

        private static async Task PingAsync(RemoteNode remote, int sentBytes, int replyBytes, CancellationToken limit)
        {
            using var answer = remote.Consensus.Ping(new byte[sentBytes], (uint)replyBytes, limit);
            await answer.ConfigureAwait(false);
        }

        private async Task<LinkHealth?> RunAsync(PeerPool pool, NodeId member, PeerId peer, Multiaddr address, CancellationToken limit)
        {
            try
            {
                Begin(Step.Handshake);
                var remote = await pool.OpenAsync(peer, address, limit).ConfigureAwait(false);
                await using (remote.ConfigureAwait(false))
                {
                    Begin(Step.SmallMessage);
                    await PingAsync(remote, 0, 0, limit).ConfigureAwait(false);
                    var roundTrip = pool.Time.GetElapsedTime(Since);
                    Begin(Step.LargeRequest);
                    await PingAsync(remote, LargeBytes, 0, limit).ConfigureAwait(false);
                    Begin(Step.LargeReply);
                    await PingAsync(remote, 0, LargeBytes, limit).ConfigureAwait(false);
                    return new(member, LinkState.Up, "") { RoundTrip = roundTrip };
                }
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException or IOException)
            {
                return limit.IsCancellationRequested || failure is OperationCanceledException ? null
                    : address.TrySplitCircuit(out _) ? new(member, LinkState.Unreachable, failure.Message)
                    : Classify(member, Endpoints.WithoutPeer(address), failure);
            }

            void Begin(Step step)
            {
                Current = step;
                Since = pool.Time.GetTimestamp();
            }
        }
    }
}
