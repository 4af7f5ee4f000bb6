using Wetware.Capnp;
using Wetware.Protocol.Wire;

namespace Wetware.Fuzz.Hostile;

/// <summary>How an attacker reaches each interface that a node serves: from a login, through calls that return further objects.</summary>
internal static class Ways
{
    /// <summary>
    /// A program that does nothing. An endless loop is not used, because it would occupy a processor, and a node does not prevent that.
    /// </summary>
    private static readonly byte[] s_idle =
    [
        .. "\0asm\x01\0\0\0"u8,
        .. new byte[] { 1, 4, 1, 0x60, 0, 0, 3, 2, 1, 0, 7, 10, 1, 6 },
        .. "_start"u8,
        .. new byte[] { 0, 0, 10, 4, 1, 2, 0, 11 },
    ];

    private static readonly Step s_anchor = Call(Anchor.TypeId, 1, [0, 8], static (content, peer) =>
        content.InitStruct(new StructSize(0, 1)).GetPointer(0).SetText($"/{peer.Node}/flood")
    );
    private static readonly Step s_cell = Call(Anchor.TypeId, 2, [0]);
    private static readonly Step s_channel = Call(Channels.TypeId, 0, [0, 9], static (content, _) =>
        content.InitStruct(new StructSize(2, 0)).SetUInt32(0, 1)
    );
    private static readonly Step s_topic = Call(Router.TypeId, 0, [0, 7], static (content, _) =>
        content.InitStruct(new StructSize(0, 1)).GetPointer(0).SetText("flood")
    );
    private static readonly Step s_program = Call(Executor.TypeId, 0, [0, 6], static (content, _) =>
        content.InitStruct(new StructSize(1, 5)).GetPointer(1).SetData(s_idle)
    );
    private static readonly Step s_provided = Call(Registry.TypeId, 0, [0, 10], static (content, _) =>
        content.InitStruct(new StructSize(1, 1)).GetPointer(0).InitStruct(new StructSize(1, 3)).GetPointer(0).SetText("flood")
    );
    private static readonly Step s_cut = Call(Consensus.TypeId, 20, [1, 0], static (content, _) =>
        content.InitStruct(new StructSize(1, 0)).SetUInt64(0, 1)
    );
    private static readonly Step s_relayed = new(Relay.TypeId, 0, null, static (content, peer) =>
        content.InitStruct(new StructSize(0, 2)).GetPointer(0).SetData(peer.Node.Bytes)
    );

    /// <summary>
    /// The way to each interface, by name. A path lists the indexes of pointer fields. In a login's results, field 0 has the session, and
    /// field 1 has the interfaces for other nodes.
    /// </summary>
    private static readonly Dictionary<string, Way> s_all = new()
    {
        ["View"] = new([0, 1]),
        ["QueueService"] = new([0, 2]),
        ["CrawlService"] = new([0, 3]),
        ["MemberAdmin"] = new([0, 4]),
        ["Backup"] = new(
            [0],
            Call(MemberAdmin.TypeId, 3, [0, 4], static (content, _) => content.InitStruct(new StructSize(2, 0)).SetUInt64(0, 1))
        ),
        ["Executor"] = new([0, 6]),
        ["Process"] = new([0], s_program),
        ["BytecodeCache"] = new([0], Call(Executor.TypeId, 2, [0, 6])),
        ["Router"] = new([0, 7]),
        ["Topic"] = new([0], s_topic),
        ["Anchor"] = new([0, 8]),
        ["Anchor.Loader"] = new([0], s_anchor, s_cell),
        ["Anchor.Storer"] = new([1], s_anchor, s_cell),
        ["Anchor.Swapper"] = new([2], s_anchor, s_cell),
        ["Channels"] = new([0, 9]),
        ["Chan"] = new([0], s_channel),
        ["SendCloser"] = new([0], s_channel),
        ["Sender"] = new([0], s_channel),
        ["Recver"] = new([0], s_channel),
        ["Closer"] = new([0], s_channel),
        ["Registry"] = new([0, 10]),
        ["Registry.Registration"] = new([0], s_provided),
        ["ProcessNames"] = new([0, 12]),
        ["BlobStore"] = new([0, 13]),
        ["MachineService"] = new([0, 14]),
        ["HttpService"] = new([0, 15]),
        ["ProgramService"] = new([0, 16]),
        ["Relay"] = new(null),
        ["Relay.Bytes"] = new([0], s_relayed),
        ["Guide"] = new([2]),
        ["Consensus"] = new([1, 0]) { AsPeer = true },
        ["Consensus.Cut"] = new([0], s_cut) { AsPeer = true },
        ["Gossip"] = new([1, 1]) { AsPeer = true },
    };

    /// <summary>
    /// Interfaces that no session leads to: those that clients serve; the login, which the attack <c>rpc.call</c> floods; those that only
    /// programs get; and the sink of snapshot data, which <c>raft.snapshots</c> attacks.
    /// </summary>
    private static readonly string[] s_others =
    [
        "View.Handler",
        "View.Follower",
        "CrawlService.Handler",
        "Topic.Consumer",
        "Signer",
        "ByteSource",
        "ByteSink",
        "Terminal",
        "BootContext",
        "ProgramQueues",
        "Consensus.Sink",
        "Consensus.Parts",
    ];

    /// <summary>The way to an interface; null if no session leads there.</summary>
    /// <exception cref="InvalidOperationException">The interface is new, and has no attack yet.</exception>
    public static Way? To(string name) =>
        s_all.TryGetValue(name, out var way) ? way
        : s_others.Contains(name) ? null
        : throw new InvalidOperationException($"no attack reaches the interface {name}; add it here");

    private static Step Call(ulong interfaceId, ushort method, ushort[] path, Action<PointerBuilder, RawPeer>? fill = null) =>
        new(interfaceId, method, path, fill ?? (static (_, _) => { }));

    /// <summary>The way to an object.</summary>
    /// <param name="Path">
    /// The pointer fields that lead to the object in the results of the last step, or of the login if there are no steps; null for the
    /// relay.
    /// </param>
    /// <param name="Steps">The calls between the login and the object.</param>
    internal sealed record Way(ushort[]? Path, params Step[] Steps)
    {
        /// <summary>Whether the attacker must log in as a node, and not as a client.</summary>
        public bool AsPeer { get; init; }

        /// <summary>The RPC question id of the call that returns the object. The steps' ids follow the login's id.</summary>
        public uint Question => RawPeer.LoginQuestion + (uint)Steps.Length;
    }

    /// <summary>A call that returns the next object.</summary>
    /// <param name="InterfaceId">The interface.</param>
    /// <param name="Method">The method.</param>
    /// <param name="Path">The target's place in the results of the step before; null for the relay.</param>
    /// <param name="Fill">Fills in the parameters.</param>
    internal sealed record Step(ulong InterfaceId, ushort Method, ushort[]? Path, Action<PointerBuilder, RawPeer> Fill);
}
