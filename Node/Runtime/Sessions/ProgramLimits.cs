using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host.Platform.Settings;

namespace Wetware.Host.Sessions;

/// <summary>The limits for the programs of a session. Null means that only the node's own limits apply. Immutable.</summary>
/// <param name="CountMax">The maximum number of concurrent programs.</param>
/// <param name="MemoryBytesMax">The maximum memory of one program, in bytes.</param>
/// <param name="WallTimeMax">How long a program can run.</param>
internal sealed record ProgramLimits(int? CountMax = null, long? MemoryBytesMax = null, TimeSpan? WallTimeMax = null)
{
    /// <summary>The names of the limits in a policy. They match the names of the node's own options.</summary>
    public const string Count = "count-max";

    /// <inheritdoc cref="Count"/>
    public const string Memory = "memory-bytes-max";

    /// <inheritdoc cref="Count"/>
    public const string Time = "wall-time-max";

    /// <summary>No further limits.</summary>
    public static ProgramLimits None { get; } = new();

    /// <summary>Parses one limit; null if the value is out of its range.</summary>
    /// <exception cref="ValueException">The value is malformed.</exception>
    public static ProgramLimits? Parse(string name, string value) =>
        name switch
        {
            Count when SettingText.Read(typeof(int), value, isSize: false) is int count and >= 0 => new(CountMax: count),
            Memory when SizeText.Parse<long>(value) is >= PageBytes and var bytes => new(MemoryBytesMax: bytes),
            Time when DurationText.Parse(value) is { Ticks: > 0 } time => new(WallTimeMax: time),
            _ => null,
        };

    /// <summary>Combines limits that must both hold: takes the lower value of each.</summary>
    public ProgramLimits And(ProgramLimits other) =>
        new(Lower(CountMax, other.CountMax), Lower(MemoryBytesMax, other.MemoryBytesMax), Lower(WallTimeMax, other.WallTimeMax));

    /// <summary>Combines limits of which either suffices: takes the higher value of each.</summary>
    public ProgramLimits Or(ProgramLimits other)
    {
        var either = new ProgramLimits(
            Higher(CountMax, other.CountMax),
            Higher(MemoryBytesMax, other.MemoryBytesMax),
            Higher(WallTimeMax, other.WallTimeMax)
        );
        Invariant.Check(either.And(this) == this);
        return either;
    }

    /// <summary>The limits as in policies, for people.</summary>
    public IEnumerable<string> Describe()
    {
        string[] all =
        [
            CountMax is { } count ? $"{Count}={SettingText.Format(count, isSize: false)}" : "",
            MemoryBytesMax is { } bytes ? $"{Memory}={SettingText.Format(bytes, isSize: true)}" : "",
            WallTimeMax is { } time ? $"{Time}={SettingText.Format(time, isSize: false)}" : "",
        ];
        return all.Where(static one => one.Length > 0);
    }

    /// <summary>The smallest memory of a program: one page of WebAssembly.</summary>
    private const long PageBytes = 64 << 10;

    private static T? Lower<T>(T? one, T? other)
        where T : struct, IComparable<T> => one is { } a && other is { } b ? (a.CompareTo(b) < 0 ? a : b) : one ?? other;

    private static T? Higher<T>(T? one, T? other)
        where T : struct, IComparable<T> => one is { } a && other is { } b ? (a.CompareTo(b) > 0 ? a : b) : null;
}
