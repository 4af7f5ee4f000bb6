using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// Writes so many keys that a snapshot stores them in separate files (parts), and changes one range of the keys at a time. The value of a
/// key follows from its number and its version, so each replica can be checked.
/// </summary>
internal sealed class BulkKeys
{
    /// <summary>The number of ranges. On a node with <c>HasSmallChunks</c>, each range fills about one part.</summary>
    public const int Ranges = 6;

    private const string Prefix = "bulk/";
    private const int RangeKeys = 100;
    private const int ValueBytes = 256;

    // The version of each key; 0 if it does not exist.
    private readonly int[] _versions = new int[Ranges * RangeKeys];
    private int _version;

    /// <summary>Whether a file is a part with this class's keys: after a checksum and a length, it starts with their prefix.</summary>
    public static bool IsPart(ReadOnlySpan<byte> file) => file.Length > 8 && file[8..].StartsWith("bulk/"u8);

    /// <summary>Gives the keys of a range new values, and deletes about a tenth of them.</summary>
    public Task ChangeAsync(WetwareSession session, int range)
    {
        var version = ++_version;
        return Task.WhenAll(
            Enumerable
                .Range(range * RangeKeys, RangeKeys)
                .Select(async number =>
                {
                    var isDeleted = (number + version) % 10 == 0;
                    await (
                        isDeleted
                            ? (Task)session.Keys.DeleteAsync(NameOf(number))
                            : session.Keys.PutAsync(NameOf(number), (ReadOnlyMemory<byte>)ValueOf(number, version))
                    );
                    _versions[number] = isDeleted ? 0 : version;
                })
        );
    }

    /// <summary>Reads all keys from the replica of a session's node, and checks their values.</summary>
    /// <returns>The number of keys.</returns>
    public async Task<int> AuditAsync(WetwareSession session)
    {
        var found = await session.Keys.ListAsync(Prefix).ToListAsync();
        var expected = Enumerable.Range(0, _versions.Length).Where(number => _versions[number] > 0).ToList();
        Violation.Unless(found.Count == expected.Count, $"there are {found.Count} bulk keys instead of {expected.Count}");
        foreach (var (entry, number) in found.Zip(expected))
        {
            var isRight = entry.Key == NameOf(number) && entry.Value.Span.SequenceEqual(ValueOf(number, _versions[number]));
            Violation.Unless(isRight, $"bulk key {number} is missing, or does not have its last value");
        }

        return found.Count;
    }

    private static string NameOf(int number) => FormattableString.Invariant($"{Prefix}{number:0000}");

    private static byte[] ValueOf(int number, int version)
    {
        var value = new byte[ValueBytes];
        new Prng(((ulong)version << 32) | (uint)number).Fill(value);
        return value;
    }
}
