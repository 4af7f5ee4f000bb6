namespace Wetware.Protocol.Machines;

/// <summary>
/// The serialization of a machine whose state and commands are objects that Wetware converts. It lets a replica compare members instead of
/// bytes, which differ between builds.
/// </summary>
internal interface IObjectCodec : IObjectState
{
    /// <summary>
    /// Whether the log has reached <see cref="FeatureLevel.WholeValues"/>. Replicated: a snapshot has it, and it never becomes false again.
    /// </summary>
    bool IsWhole { get; set; }

    /// <summary>Whether the log has reached <see cref="FeatureLevel.JudgedFields"/>. Replicated, because any entry can fire a timer.</summary>
    bool JudgesFields { get; set; }

    /// <summary>Whether the log has reached <see cref="FeatureLevel.ClosedTypes"/>. Replicated, because any entry can fire a timer.</summary>
    bool HasClosedTypes { get; set; }

    /// <summary>Whether the application computes the digest itself.</summary>
    bool HasOwnDigest { get; }

    /// <summary>
    /// Whether the application has its own JSON options. Then the level does not make the machine whole: only the entries or the snapshot
    /// of an earlier build with the default JSON do.
    /// </summary>
    bool HasOwnOptions { get; }

    /// <summary>Whether <see cref="IObjectState.HashFields"/> can stand in for <see cref="IObjectState.TryVerify"/>.</summary>
    bool CanHashFields { get; }

    /// <summary>Takes the warning that the application's copy of its state is not used, with the reason.</summary>
    Action<string>? WarnOfCopy { get; set; }

    /// <summary>Takes the warnings about what values lose, in the place of the host's log.</summary>
    Action<string>? Warn { get; set; }

    /// <summary>Returns the validator of the commands that will be read whole, by the rules of a cluster level. Safe for concurrent use.</summary>
    ICommandValidator ValidatorAt(int level);

    /// <summary>Returns a command as a client below that level would have written it. Safe for concurrent use.</summary>
    ReadOnlySpan<byte> ToEarlierFormat(ReadOnlySpan<byte> command);

    /// <summary>Returns a command with all that a later build needs to read it. Safe for concurrent use.</summary>
    /// <param name="command">The command.</param>
    /// <param name="level">The cluster level of its entry.</param>
    /// <param name="isTyped">Whether a client with types has written it.</param>
    ReadOnlySpan<byte> ToWholeFormat(ReadOnlySpan<byte> command, int level, bool isTyped);

    /// <summary>Returns the <see cref="CommandFingerprint"/> of a valid command in an entry of a level. Safe for concurrent use.</summary>
    ulong FingerprintOf(ReadOnlySpan<byte> command, int level);

    /// <summary>Loads a snapshot that a build with other types may have saved, with this digest.</summary>
    void Load(Stream input, ulong? digest);

    /// <summary>Hashes the members of the state, and those of the replies and messages since the last call.</summary>
    MemberDigest[] TakeDigests();

    /// <summary>Like <see cref="TakeDigests"/>, without the state.</summary>
    MemberDigest[] TakeResultDigests();

    /// <summary>
    /// Returns the application's copy of the state, which one other thread may use. Null if it makes none, or a wrong one, which is
    /// reported.
    /// </summary>
    IObjectState? Copy();

    /// <summary>
    /// Returns the state for <see cref="AdoptInitialState"/>; null if it is too large for a log entry, or cannot be saved whole.
    /// </summary>
    byte[]? SaveInitialState();

    /// <summary>Takes the initial values of the build that has started the machine.</summary>
    void AdoptInitialState(ReadOnlySpan<byte> saved);
}
