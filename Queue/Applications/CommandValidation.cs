using System.Buffers;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>
/// Decides once, before a request is proposed, whether its commands can be read and which version of the state machine they need. If each
/// replica decided for itself, an application build with a stricter serializer would turn acknowledged commands into rejections. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// Node 1 runs a build that reads an unknown field leniently. It applies entry 10 and acknowledges it. Node 2 runs a build that throws on
/// that field. If node 2 rejected entry 10, the acknowledged command would vanish at the next failover.
/// </remarks>
internal static class CommandValidation
{
    /// <summary>
    /// The maximum length of the error text that replaces an unreadable command in the log entry, so that a batch of unreadable commands
    /// makes only a small entry.
    /// </summary>
    private const int ReasonCharsMax = 256;

    /// <summary>Writes the log entry for a request with commands.</summary>
    /// <param name="validator">The state machine's validator of commands; null if the machine accepts any bytes.</param>
    /// <param name="build">The machine as this node's build of the application has registered it.</param>
    /// <param name="request">The request of the client.</param>
    /// <param name="entry">Receives the entry.</param>
    /// <param name="older">Which commands the oldest build among the replicas can read; null if no replica has an older build.</param>
    /// <param name="level">A cluster level that the cluster is known to have reached. The entry uses no feature of a higher one.</param>
    /// <param name="room">The <see cref="MachineCore.CommandRoom"/> of this replica.</param>
    public static void WriteEntry(
        ICommandValidator? validator,
        MachineRegistration build,
        ReadOnlySpan<byte> request,
        IBufferWriter<byte> entry,
        Verdicts? older = null,
        int level = FeatureLevel.MachineChecksums,
        int room = MachineLimits.BatchCommandsMax
    )
    {
        var header = MachineRequest.Read(request);
        var items = request[MachineRequest.Bytes..];
        MachineRequests.Admitted(header, level).Write(entry.GetSpan(request.Length));
        entry.Advance(MachineRequest.Bytes);
        if (!CommandTag.IsWellFormed(header.Kind, items))
        {
            // The entry gets no commands, so the replicas answer it as malformed when they apply it.
            return;
        }

        var codec = (validator as IObjectMachine)?.Codec;
        var whole = level >= FeatureLevel.WholeValues && codec is not { HasOwnOptions: true, IsWhole: false } ? codec : null;
        if (whole is null)
        {
            room = MachineLimits.BatchCommandsMax;
        }
        else
        {
            validator = whole.ValidatorAt(level);
        }

        if (room == 0)
        {
            entry.Write([(byte)MachineStatus.OutboxFull]);
            return;
        }

        var keySeconds = (uint)Math.Ceiling(build.IdempotencyKeyLifetime.TotalSeconds);
        for (var i = 0; i < room && CommandTag.TryRead(header.Kind, ref items, out var tag, out var command); i++)
        {
            if (whole is not null)
            {
                command = whole.ToWholeFormat(command, level, tag.IsTyped);
            }
            else if (codec is not null)
            {
                command = codec.ToEarlierFormat(command);
            }

            var needed = FindNeeded(validator, build, command, tag.Version, out var failure);
            var hasFingerprint = tag.Key != UInt128.Zero && failure is null && tag.Version <= build.Version;
            tag = tag with
            {
                IsTyped = false,
                ReadsWhole = whole is not null,
                Fingerprint = hasFingerprint ? whole?.FingerprintOf(command, level) ?? 0 : 0,
            };
            if (failure is not null)
            {
                command = MachineText.Encode($"its serializer cannot read it: {MachineText.Describe(failure)}", ReasonCharsMax);
            }
            else if (older is not null && !older.Understands(i))
            {
                needed = Math.Max(needed, older.Version + 1);
            }

            tag = level >= FeatureLevel.IdempotencyAliases ? tag : tag with { Alias = UInt128.Zero };
            tag = tag with { RejectsBadEffects = level >= FeatureLevel.RejectedEffects, UsesRecordLog = level >= FeatureLevel.RecordLog };
            (tag with { Needed = needed, KeySeconds = keySeconds, IsValidated = validator is not null }).Write(entry, command);
        }
    }

    /// <summary>Returns a byte for each command of a request: 1 if this build understands it, and otherwise 0.</summary>
    public static byte[] Judge(ICommandValidator? validator, MachineRegistration build, ReadOnlySpan<byte> request, int level)
    {
        var kind = MachineRequest.Read(request).Kind;
        var items = request[MachineRequest.Bytes..];
        if (validator is IObjectMachine { Codec: { IsWhole: true } codec })
        {
            validator = codec.ValidatorAt(level);
        }

        var verdicts = new List<byte>();
        while (verdicts.Count < MachineLimits.BatchCommandsMax && CommandTag.TryRead(kind, ref items, out var tag, out var command))
        {
            var needed = FindNeeded(validator, build, command, tag.Version, out var failure);
            verdicts.Add(failure is null && needed <= build.Version ? (byte)1 : (byte)0);
        }

        return [.. verdicts];
    }

    private static int FindNeeded(
        ICommandValidator? validator,
        MachineRegistration build,
        ReadOnlySpan<byte> command,
        int version,
        out Exception? failure
    )
    {
        failure = null;
        if (version > build.Version)
        {
            // The command is newer than this build, which cannot validate it. Mark it as needing the highest possible version. Then it is
            // refused even if the Raft group switches to the command's version before the entry is applied.
            return int.MaxValue;
        }

        try
        {
            return Math.Max(version, validator?.Validate(command, version) ?? version);
        }
        catch (Exception thrown)
        {
            failure = thrown;
            return CommandTag.Unreadable;
        }
    }

    /// <summary>Which commands of a request another replica's build can read, and the version of that build.</summary>
    internal sealed record Verdicts(int Version, ReadOnlyMemory<byte> Understood)
    {
        public bool Understands(int command) => command < Understood.Length && Understood.Span[command] != 0;
    }
}
