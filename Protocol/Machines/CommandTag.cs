using System.Buffers;
using System.Buffers.Binary;

namespace Wetware.Protocol.Machines;

/// <summary>
/// The metadata of a state machine's command in <see cref="MachineRequestKind.ExecuteTagged"/> and
/// <see cref="MachineRequestKind.Admitted"/>. Each encoded command starts with a byte of flags: whether the fields of this tag precede the
/// command (in little-endian order), <see cref="IsValidated"/>, <see cref="MarksReplay"/>, <see cref="RejectsBadEffects"/>,
/// <see cref="UsesRecordLog"/>, <see cref="ReadsWhole"/>, and whether the fields end with an <see cref="Alias"/> and a
/// <see cref="Fingerprint"/>.
/// </summary>
/// <param name="Version">The version of the machine for which the client has written the command.</param>
/// <param name="Needed">
/// The version of the machine that the command needs. It is <see cref="Unreadable"/> if the command could not be read; the reason then
/// replaces the command's bytes.
/// </param>
/// <param name="Key">The hash of its idempotency key; 0 for none.</param>
/// <param name="KeySeconds">How long the machine remembers that key.</param>
internal readonly record struct CommandTag(int Version, int Needed, UInt128 Key = default, uint KeySeconds = 0)
{
    public const int Unreadable = 0;

    /// <summary>
    /// A flag in the status of a result. It marks a result that is replayed from an earlier command with the same idempotency key.
    /// </summary>
    public const int ReplayMark = 0x80;

    private const int FieldBytes = 28;
    private const int HasFieldsFlag = 1;
    private const int ValidatedFlag = 2;
    private const int MarksReplayFlag = 4;
    private const int AliasFlag = 8;
    private const int RejectsBadEffectsFlag = 16;
    private const int RecordLogFlag = 32;
    private const int ReadsWholeFlag = 64;
    private const int FingerprintFlag = 128;
    private const int AliasBytes = 16;

    /// <summary>The default tag: version 1, and no idempotency key.</summary>
    public static CommandTag Plain => new(Version: 1, Needed: 1);

    /// <summary>Whether an <see cref="ICommandValidator"/> has accepted the command.</summary>
    public bool IsValidated { get; init; }

    /// <summary>
    /// Whether the caller understands <see cref="ReplayMark"/>. It is sent only from cluster level 5
    /// on.
    /// </summary>
    public bool MarksReplay { get; init; }

    /// <summary>
    /// A second hash of the idempotency key: the one that the HTTP API computes for the same key and account. It lets a retry be recognized
    /// through either API. 0 for none. Needs cluster level 7.
    /// </summary>
    public UInt128 Alias { get; init; }

    /// <summary>
    /// Whether an invalid argument to the machine's context, such as a bad timer name, fails only the command instead of stopping the
    /// machine. Set from cluster level 8 on.
    /// </summary>
    public bool RejectsBadEffects { get; init; }

    /// <summary>Whether the record of its idempotency key goes to disk instead of memory. Set from cluster level 9 on.</summary>
    public bool UsesRecordLog { get; init; }

    /// <inheritdoc cref="MachineContext.ReadsWhole"/>
    public bool ReadsWhole { get; init; }

    /// <summary>
    /// In a client's request: whether Wetware has written the command from the application's type, so that it has each member of that type.
    /// It shares its flag with <see cref="ReadsWhole"/>, which only log entries have. Earlier releases ignore it.
    /// </summary>
    public bool IsTyped { get; init; }

    /// <summary>The <see cref="CommandFingerprint"/> of a command with an idempotency key; 0 if its bytes are compared instead.</summary>
    public ulong Fingerprint { get; init; }

    public bool HasFields => Version != 1 || Needed != 1 || Key != UInt128.Zero;

    /// <summary>Reads the first command of a request's body, and advances past it. Returns false if no well-formed one is left.</summary>
    public static bool TryRead(
        MachineRequestKind kind,
        scoped ref ReadOnlySpan<byte> items,
        out CommandTag tag,
        out ReadOnlySpan<byte> command
    )
    {
        tag = Plain;
        if (!MachineRequest.TryReadItem(ref items, out command, out var status))
        {
            return false;
        }

        var flags = kind == MachineRequestKind.Execute ? 0 : (int)status;
        if ((flags & HasFieldsFlag) != 0)
        {
            var hasAlias = (flags & AliasFlag) != 0;
            var hasFingerprint = (flags & FingerprintFlag) != 0;
            var fieldBytes = FieldBytes + (hasAlias ? AliasBytes : 0) + (hasFingerprint ? sizeof(ulong) : 0);
            if (command.Length < fieldBytes)
            {
                return false;
            }

            tag = new(
                BinaryPrimitives.ReadInt32LittleEndian(command),
                BinaryPrimitives.ReadInt32LittleEndian(command[4..]),
                BinaryPrimitives.ReadUInt128LittleEndian(command[8..]),
                BinaryPrimitives.ReadUInt32LittleEndian(command[24..])
            )
            {
                MarksReplay = (flags & MarksReplayFlag) != 0,
                UsesRecordLog = (flags & RecordLogFlag) != 0,
                Alias = hasAlias ? BinaryPrimitives.ReadUInt128LittleEndian(command[FieldBytes..]) : UInt128.Zero,
                Fingerprint = hasFingerprint ? BinaryPrimitives.ReadUInt64LittleEndian(command[(fieldBytes - sizeof(ulong))..]) : 0,
            };
            command = command[fieldBytes..];
        }

        if ((flags & ValidatedFlag) != 0)
        {
            tag = tag with { IsValidated = true };
        }

        if ((flags & RejectsBadEffectsFlag) != 0)
        {
            tag = tag with { RejectsBadEffects = true };
        }

        if (((int)status & ReadsWholeFlag) != 0)
        {
            tag = kind == MachineRequestKind.Admitted ? tag with { ReadsWhole = true } : tag with { IsTyped = true };
        }

        return tag.Version > 0 && command.Length <= MachineLimits.CommandBytesMax;
    }

    /// <summary>Whether the body of a request consists of commands, at least one.</summary>
    public static bool IsWellFormed(MachineRequestKind kind, ReadOnlySpan<byte> items)
    {
        while (TryRead(kind, ref items, out _, out _))
        {
            if (items.IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds a command with this tag to the body of a request.</summary>
    public void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> command)
    {
        var hasAlias = Key != UInt128.Zero && Alias != UInt128.Zero;
        var hasFingerprint = Key != UInt128.Zero && Fingerprint != 0;
        var fieldBytes = (HasFields ? FieldBytes : 0) + (hasAlias ? AliasBytes : 0) + (hasFingerprint ? sizeof(ulong) : 0);
        var item = output.GetSpan(MachineRequest.ItemBytes + fieldBytes + command.Length);
        item[0] = (byte)((fieldBytes > 0 ? HasFieldsFlag : 0) | (IsValidated ? ValidatedFlag : 0) | (MarksReplay ? MarksReplayFlag : 0));
        item[0] |= (byte)((RejectsBadEffects ? RejectsBadEffectsFlag : 0) | (UsesRecordLog && Key != UInt128.Zero ? RecordLogFlag : 0));
        item[0] |= (byte)(ReadsWhole || IsTyped ? ReadsWholeFlag : 0);
        BinaryPrimitives.WriteInt32LittleEndian(item[1..], fieldBytes + command.Length);
        var body = item[MachineRequest.ItemBytes..];
        if (fieldBytes > 0)
        {
            BinaryPrimitives.WriteInt32LittleEndian(body, Version);
            BinaryPrimitives.WriteInt32LittleEndian(body[4..], Needed);
            BinaryPrimitives.WriteUInt128LittleEndian(body[8..], Key);
            BinaryPrimitives.WriteUInt32LittleEndian(body[24..], KeySeconds);
        }

        if (hasAlias)
        {
            item[0] |= AliasFlag;
            BinaryPrimitives.WriteUInt128LittleEndian(body[FieldBytes..], Alias);
        }

        if (hasFingerprint)
        {
            item[0] |= FingerprintFlag;
            BinaryPrimitives.WriteUInt64LittleEndian(body[(fieldBytes - sizeof(ulong))..], Fingerprint);
        }

        command.CopyTo(body[fieldBytes..]);
        output.Advance(MachineRequest.ItemBytes + fieldBytes + command.Length);
    }
}
