namespace Wetware.Protocol;

/// <summary>
/// The cluster levels. A level is a version that fixes everything that replicas compute and store, so two releases at one level always
/// agree. Each change to a command, a limit or a file format takes a new level, and applies only once the cluster has reached it.
/// </summary>
internal static class ClusterLevel
{
    /// <summary>The level of release 0.1.0, and that of an empty state.</summary>
    internal const int First = 1;

    /// <summary>The level of release 0.2.0: commands do their work in bounded steps, and the data folder has format 4.</summary>
    internal const int Second = 2;

    /// <summary>The level of release 0.3.0: the data folder has format 5.</summary>
    internal const int Third = 3;

    /// <summary>State machines validate commands and compare checksums, and the data folder has format 6.</summary>
    internal const int Fourth = 4;

    /// <summary>The level of release 0.4.0: transactions drop no message, and the data folder has format 7.</summary>
    internal const int Fifth = 5;

    /// <summary>The commands that manage queues take idempotency keys, and the data folder has format 8.</summary>
    internal const int Sixth = 6;

    /// <summary>
    /// Every Raft group stores the idempotency records of the requests that manage its queues, and the data folder has format 9.
    /// </summary>
    internal const int Seventh = 7;

    /// <summary>
    /// Transactions pack consecutive messages into one operation, snapshots reuse unchanged parts of the index, and the data folder has
    /// format 10.
    /// </summary>
    internal const int Eighth = 8;

    /// <summary>A log entry carries independent commands, and the data folder has format 11.</summary>
    internal const int Ninth = 9;

    /// <summary>A JSON machine stores fields and refuses only damaged values, and the data folder has format 12.</summary>
    internal const int Tenth = 10;

    /// <summary>The level of release 0.10.0: the data folder has format 13.</summary>
    internal const int Eleventh = 11;

    /// <summary>
    /// The highest level as a constant, which the compiler copies into the code that implements it. So a runtime assembly that is loaded
    /// with a later build of this assembly still reports only the level that it implements. With <see cref="Max"/>, it would report the
    /// later build's level.
    /// </summary>
    internal const int Implemented = Eleventh;

    /// <summary>
    /// The lowest level at which this release serves clients: that of release 0.9.0. The entries of lower levels are only replayed, and a
    /// group that opens at such a level is raised to this one.
    /// </summary>
    public static int Min => Tenth;

    /// <summary>The highest level at which this release can run. A new cluster starts at it.</summary>
    public static int Max => Implemented;
}
