using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// Raft messages and snapshots that are well-formed and forged: they fit the terms and indexes of the cluster, and claim leaderships,
/// entries, times and members that do not exist.
/// </summary>
internal static class ForgedMessages
{
    private const ulong Group = 1;
    private const int MessagesAtOnce = 20;
    private const int DataBytesMax = 200;

    /// <summary>The number of bytes of a forged snapshot.</summary>
    private const int SnapshotBytes = 100_000;

    private static readonly MessageType[] s_types =
    [
        MessageType.MsgApp,
        MessageType.MsgHeartbeat,
        MessageType.MsgVote,
        MessageType.MsgPreVote,
        MessageType.MsgSnap,
        MessageType.MsgAppResp,
        MessageType.MsgVoteResp,
        MessageType.MsgPreVoteResp,
        MessageType.MsgHeartbeatResp,
        MessageType.MsgTimeoutNow,
        MessageType.MsgTransferLeader,
        MessageType.MsgReadIndex,
        MessageType.MsgProp,
    ];

    public static IEnumerable<Attack> All =>
        [
            new("raft.messages", static (address, random, end) => SpeakAsync(address, random, SendMessagesAsync, end)),
            new("raft.snapshots", static (address, random, end) => SpeakAsync(address, random, SendSnapshotAsync, end)),
        ];

    /// <summary>Connects as a node with a key of its own, which is not a member of the consensus.</summary>
    private static async Task SpeakAsync(
        string address,
        Prng random,
        Func<Speaker, Prng, CancellationToken, Task> say,
        CancellationToken end
    )
    {
        using var key = PeerKey.Create();
        var speaker = new Speaker(key, MemberInfo.NodeOf(key.Peer, random.Next()), new ServerId(random.Next()));
        await SpeakAsync(speaker, address, random, say, end).ConfigureAwait(false);
    }

    /// <summary>
    /// Poses as a node and repeats <c>say</c> until it is cancelled. Connects again whenever the attacked node refuses a call.
    /// </summary>
    public static async Task SpeakAsync(
        Speaker speaker,
        string address,
        Prng random,
        Func<Speaker, Prng, CancellationToken, Task> say,
        CancellationToken end
    )
    {
        using var security = Dialer.NewSecurity(speaker.Key, RawPeer.Namespace, isInsecure: false);
        var dialer = new Dialer(speaker.Key, RawPeer.Namespace, security, TimeSpan.FromSeconds(10)) { IsPeer = true };
        while (!end.IsCancellationRequested)
        {
            try
            {
                var remote = await dialer.DialAsync(Multiaddr.Parse(address), PeerId.None, end).ConfigureAwait(false);
                await using var closing = remote.ConfigureAwait(false);
                speaker.Consensus = remote.Consensus;
                while (true)
                {
                    using var answer = remote.Consensus.Status(all: false, end);
                    var status = (await answer).Groups[0];
                    speaker.Target = (status.Node, status.Term, status.Commit);
                    await say(speaker, random.Fork(), end).ConfigureAwait(false);
                }
            }
            catch (Exception failure) when (failure is WetwareException || RawPeer.IsLost(failure))
            {
                // The attacked node has refused the connection or a call.
            }
        }
    }

    public static async Task SendMessagesAsync(Speaker speaker, Prng random, CancellationToken end)
    {
        var step = speaker.Consensus.StepRequest();
        (step.Params.Node, step.Params.Process) = (speaker.Node.Value, speaker.Process.Value);
        foreach (var message in step.Params.InitMessages(MessagesAtOnce))
        {
            Fill(message, s_types[random.Below((ulong)s_types.Length)], speaker, ref random);
        }

        await step.SendAsync(end).ConfigureAwait(false);
        await speaker.Consensus.Capability.WhenStreamIdleAsync().WaitAsync(end).ConfigureAwait(false);
    }

    /// <summary>Announces a snapshot, and sends data of the right length with the right checksum.</summary>
    public static async Task SendSnapshotAsync(Speaker speaker, Prng random, CancellationToken end)
    {
        var request = speaker.Consensus.SnapshotRequest();
        Fill(request.Params.InitMessage(), MessageType.MsgSnap, speaker, ref random);
        request.Params.Size = SnapshotBytes;
        using var answer = request.Send(end);
        var sink = (await answer).Sink;
        var data = new byte[SnapshotBytes - (int)(await answer).From];
        random.Fill(data);
        await sink.WriteAsync(data, end).ConfigureAwait(false);
        using var done = sink.Done(Crc32C.Of(data), end);
        await done;
    }

    private static void Fill(Wire.Message.Builder message, MessageType type, Speaker speaker, ref Prng random)
    {
        var (node, term, commit) = speaker.Target;
        (message.Type, message.Group, message.To, message.From) = ((byte)type, Group, node, speaker.Node.Value);
        message.Term = term + random.Below(3);
        message.LogTerm = term;
        message.Index = commit - Math.Min(commit, random.Below(4)) + random.Below(4);
        message.Commit = commit + random.Below(10);
        message.Time = random.Chance(0.5)
            ? random.Next()
            : (ulong)DateTimeOffset.UtcNow.AddDays(random.Below(1000)).ToUnixTimeMilliseconds();
        message.Reject = random.Chance(0.3);
        message.RejectHint = random.Below(commit + 1);
        message.Context = random.Chance(0.5) ? random.Below(4) : Message.CampaignTransfer;
        if (type is MessageType.MsgApp or MessageType.MsgProp)
        {
            var index = message.Index;
            foreach (var entry in message.InitEntries((int)random.Below(3) + 1))
            {
                var data = new byte[(int)random.Below(DataBytesMax)];
                random.Fill(data);
                (entry.Term, entry.Index, entry.Type) = (message.Term, ++index, (byte)random.Below(3));
                entry.SetData(data);
            }
        }

        if (type == MessageType.MsgSnap)
        {
            var snapshot = message.InitSnapshot();
            (snapshot.Index, snapshot.Term) = (commit + random.Below(1000) + 1, term);
            var voters = snapshot.InitVoters(2);
            (voters[0], voters[1]) = (node, speaker.Node.Value);
        }
    }

    /// <summary>A node that sends forged messages.</summary>
    /// <param name="Key">Its key.</param>
    /// <param name="Node">Its Raft node id.</param>
    /// <param name="Process">The id of its running process.</param>
    internal sealed record Speaker(PeerKey Key, NodeId Node, ServerId Process)
    {
        /// <summary>The consensus service of the attacked node.</summary>
        public Wire.Consensus.Client Consensus { get; set; }

        /// <summary>The attacked member, its term, and the last index that it knows to be committed.</summary>
        public (ulong Node, ulong Term, ulong Commit) Target { get; set; }
    }
}
