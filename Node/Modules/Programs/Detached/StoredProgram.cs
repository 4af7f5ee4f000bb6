using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Detached;

/// <summary>A detached program (one that the cluster keeps running), as it is stored in the replicated keys.</summary>
/// <param name="Spec">The specification. Invariant: it has passed <see cref="SpecRules"/>, and its node is empty or a peer id.</param>
/// <param name="Owner">The account whose rights apply.</param>
/// <param name="Certificate">The certificate with which nodes admit the owner.</param>
/// <param name="SessionLimits">
/// The resource limits for programs, as grant texts, to which the session that stored this program was restricted. They apply in addition
/// to the owner's limits.
/// </param>
/// <param name="Id">Random, so that a later program with the same name does not get its folders.</param>
/// <param name="ModuleBytes">The size of its WebAssembly module in bytes.</param>
internal sealed record StoredProgram(
    ProgramSpec Spec,
    PeerId Owner,
    ReadOnlyMemory<byte> Certificate,
    IReadOnlyList<string> SessionLimits,
    ulong Id,
    long ModuleBytes
)
{
    /// <summary>The environment (namespace) of the registry of processes in which the instances of detached programs are named.</summary>
    public const string NameEnvironment = "default";

    public ulong Revision { get; private init; }

    public string Name => Spec.Name;

    public Query Query { get; } = SpecRules.ParseQuery(Spec.Query);

    /// <summary>The node to which the program is bound; none if it has a query or a count instead.</summary>
    public PeerId Node { get; } = Spec.Node.Length > 0 ? PeerId.Parse(Spec.Node) : PeerId.None;

    public static StoredProgram Read(KeyEntry entry)
    {
        using var message = new MessageReader();
        message.Open(entry.Value);
        var wire = message.GetRoot<ProgramService.Stored.Reader>();
        return new(
            ProgramCodec.Read(wire.Spec),
            ProgramCodec.ReadPeer(wire.Owner.Span),
            wire.Certificate.ToArray(),
            TextList.Read(wire.Limits),
            wire.Id,
            (long)wire.ModuleBytes
        )
        {
            Revision = entry.Revision,
        };
    }

    public byte[] ToBytes()
    {
        using var message = new MessageBuilder();
        var wire = message.InitRoot<ProgramService.Stored.Builder>();
        ProgramCodec.Write(wire.InitSpec(), Spec);
        wire.SetOwner(Owner.Bytes);
        wire.SetCertificate(Certificate.Span);
        TextList.Write(wire.InitLimits(SessionLimits.Count), SessionLimits);
        wire.Id = Id;
        wire.ModuleBytes = (ulong)ModuleBytes;
        return message.ToArray();
    }
}
