using Wetware.Core;

namespace Wetware.Protocol.Machines;

/// <summary>A state machine that a node can host.</summary>
/// <param name="Name">Its name in the cluster and in policies: letters, digits and <c>-_./</c>.</param>
/// <param name="Create">
/// Makes a new instance with the initial state: for each start of a replica, and for each snapshot that it loads or verifies. A disposable
/// instance is disposed of after its use.
/// </param>
public sealed record MachineRegistration(string Name, Func<IReplicatedMachine> Create)
{
    /// <summary>
    /// The highest version of the machine that this build supports, from 1. The machine's Raft group switches to it once all its members
    /// support it.
    /// </summary>
    public int Version { get; init; } = 1;

    /// <summary>The number of replicas that its group gets if enough nodes register it: 3 or 5. The first registration decides.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>
    /// Whether the switch to <see cref="Version"/> waits for <c>MachineClient.UpgradeAsync</c> or <c>ww machine upgrade</c>. Until then, a
    /// finished deployment can be rolled back.
    /// </summary>
    public bool HoldUpgrade { get; init; }

    /// <summary>How long the machine remembers an idempotency key: from a second to a year.</summary>
    public TimeSpan IdempotencyKeyLifetime { get; init; } = IdempotencyRules.DefaultLifetime;

    /// <summary>
    /// The size in bytes up to which each snapshot is verified, by loading it into a second instance of the machine, before the snapshot
    /// replaces the log. A larger snapshot is stored unverified, with a warning. 0 turns the verification and the warning off.
    /// </summary>
    public long VerifiedSnapshotBytesMax { get; init; } = 1L << 30;

    /// <summary>Checks the machines of a node.</summary>
    /// <exception cref="WetwareOptionsException">One is invalid, or two have the same name.</exception>
    public static void Validate(IEnumerable<MachineRegistration> machines)
    {
        ArgumentNullException.ThrowIfNull(machines);
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var machine in machines)
        {
            var fault = machine switch
            {
                null or { Name: null } or { Create: null } => "a machine needs a name, and a function that creates it",
                _ when !MachineLimits.IsName(machine.Name) => MachineLimits.NameRule,
                { Version: < 1 } => $"machine '{machine.Name}' has version {machine.Version}, but versions start at 1",
                { Replicas: not (3 or 5) } => $"machine '{machine.Name}' can have 3 or 5 replicas, not {machine.Replicas}",
                { IdempotencyKeyLifetime: { TotalSeconds: < 1 } or { TotalDays: > 366 } } =>
                    $"the IdempotencyKeyLifetime of machine '{machine.Name}' must be from a second to a year",
                { VerifiedSnapshotBytesMax: < 0 } => $"the VerifiedSnapshotBytesMax of machine '{machine.Name}' is negative",
                _ when !names.Add(machine.Name) => $"machine '{machine.Name}' is registered twice",
                _ => null,
            };
            if (fault is not null)
            {
                throw new WetwareOptionsException(fault);
            }
        }
    }
}
