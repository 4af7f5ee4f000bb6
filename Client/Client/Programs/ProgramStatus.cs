using Wetware.Core;

namespace Wetware.Client;

/// <summary>A detached program (one that the cluster keeps running) and its instances.</summary>
/// <param name="Spec">Its specification.</param>
/// <param name="Owner">The account whose rights and quotas apply to it.</param>
/// <param name="Revision">Grows with each update.</param>
/// <param name="Instances">The instances that it should have.</param>
public sealed record ProgramStatus(ProgramSpec Spec, PeerId Owner, ulong Revision, IReadOnlyList<ProgramInstance> Instances);
