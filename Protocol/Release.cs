using Wetware.Core;

namespace Wetware.Protocol;

/// <summary>
/// The build that a node or client runs, and the range of cluster levels that it supports.
/// </summary>
/// <param name="Version">The version, such as <c>0.2.0</c>.</param>
/// <param name="Commit">The commit from which it was built; empty if that is unknown.</param>
/// <param name="LevelMin">The lowest cluster level at which it can run.</param>
/// <param name="LevelMax">The highest one.</param>
public sealed record Release(string Version, string Commit, int LevelMin, int LevelMax)
{
    private const int TextCharactersMax = 64;
    private const int ShortCommitCharacters = 8;

    /// <summary>The build of this library.</summary>
    public static Release Current { get; } = new(WetwareTelemetry.Version, WetwareTelemetry.Commit, ClusterLevel.Min, ClusterLevel.Max);

    /// <summary>The range as "1" or "1-2".</summary>
    public string Levels => LevelMin == LevelMax ? $"{LevelMin}" : $"{LevelMin}-{LevelMax}";

    /// <summary>The version and the start of the commit, such as <c>0.2.0+62ace349</c>.</summary>
    public override string ToString() =>
        Commit.Length == 0 ? Version : $"{Version}+{Commit[..Math.Min(Commit.Length, ShortCommitCharacters)]}";

    /// <summary>Release 0.1.0 and the builds before it send no release, and neither do clients in other languages.</summary>
    internal static Release Read(Wire.Release.Reader wire) =>
        wire.LevelMax == 0
            ? new("0.1.0", "", ClusterLevel.First, ClusterLevel.First)
            : new(Plain(wire.Version.Utf8), Plain(wire.Commit.Utf8), wire.LevelMin, wire.LevelMax);

    internal void Write(Wire.Release.Builder wire)
    {
        wire.SetVersion(Version);
        wire.SetCommit(Commit);
        (wire.LevelMin, wire.LevelMax) = ((ushort)LevelMin, (ushort)LevelMax);
    }

    /// <summary>
    /// Keeps only the characters that a semantic version allows, because this text comes from a peer and appears in logs and terminals.
    /// </summary>
    private static string Plain(ReadOnlySpan<byte> text) =>
        string.Concat(
            text[..Math.Min(text.Length, TextCharactersMax)]
                .ToArray()
                .Select(static one => char.IsAsciiLetterOrDigit((char)one) || one is (byte)'.' or (byte)'-' ? (char)one : '?')
        );
}
