using System.Buffers;
using System.Text;
using System.Text.Json;
using Wetware.Queue;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Detects data that a JSON snapshot loses when it is loaded and saved again. It counts the values of each snapshot, by their content and
/// by the name of their property, in constant memory and in any order. Defaults such as 0 and false are counted apart, because a lost value
/// usually turns into one.
/// </summary>
/// <remarks>
/// A loss shows in both counts: by name and by content. Say the first snapshot is <c>{"total":7}</c>. A second one of <c>{"sum":0}</c>
/// lacks a name and a value, so it is a loss. <c>{"sum":7}</c> lacks only a name, so the property was renamed, and nothing is lost.
/// <c>{"total":8}</c> lacks only a value, as after a timestamp that each Save renews. A default is lost if a new name has a value in its
/// place: after <c>{"allowed":false}</c>, <c>{"isAllowed":true}</c> is a loss, and <c>{}</c> is not.
/// </remarks>
internal sealed class JsonCensus
{
    /// <summary>The number of hash buckets. A collision can hide a loss, but never report a false one.</summary>
    private const int Buckets = 1 << 15;

    /// <summary>The most property names that are kept for the report, and the most bytes of each.</summary>
    private const int NamesMax = 1_024;
    private const int NameBytesMax = 64;

    /// <summary>The maximum number of bytes that can precede the JSON, such as a length or a version.</summary>
    private const int PrefixBytesMax = 16;

    /// <summary>The maximum size of one JSON token, in bytes. A snapshot with a longer string is not compared.</summary>
    private const int TokenBytesMax = 16 << 20;

    private const int DepthMax = 256;

    private readonly int[] _byName = new int[Buckets];
    private readonly int[] _byValue = new int[Buckets];
    private readonly int[] _defaultsByName = new int[Buckets];
    private readonly Dictionary<int, string> _names = [];

    // The bucket of the property to which a value at each depth belongs.
    private readonly int[] _owners = new int[DepthMax + 2];
    private readonly ArrayBufferWriter<byte> _unread = new();
    private JsonReaderState _state = new(new() { AllowMultipleValues = true, MaxDepth = DepthMax });
    private bool _hasBegun;
    private bool _hasFailed;
    private bool _isBetweenValues;

    /// <summary>Whether the bytes so far are whole objects or arrays.</summary>
    public bool IsJson => _isBetweenValues && !_hasFailed;

    public void Add(ReadOnlySpan<byte> chunk)
    {
        if (!_hasBegun && !chunk.IsEmpty)
        {
            var start = FindStart(chunk[..Math.Min(chunk.Length, PrefixBytesMax)]);
            _hasBegun = true;
            _hasFailed = start < 0;
            chunk = chunk[Math.Max(0, start)..];
        }

        if (_hasFailed || chunk.IsEmpty)
        {
            return;
        }

        _unread.Write(chunk);
        var reader = new Utf8JsonReader(_unread.WrittenSpan, isFinalBlock: false, _state);
        try
        {
            while (reader.Read())
            {
                Count(ref reader);
            }
        }
        catch (JsonException)
        {
            _hasFailed = true;
        }

        var rest = _unread.WrittenSpan[(int)reader.BytesConsumed..];
        _state = reader.CurrentState;
        _hasFailed |= rest.Length > TokenBytesMax;
        _unread.ResetWrittenCount();
        _unread.Write(rest);
    }

    /// <summary>Describes the data in this snapshot that is missing from a later one; null if nothing is.</summary>
    public string? FindLoss(JsonCensus later)
    {
        var all = Enumerable.Range(0, Buckets);
        int[] fewer = [.. all.Where(bucket => later._byName[bucket] < _byName[bucket])];
        if (fewer.Length == 0 || !all.Any(bucket => later._byValue[bucket] < _byValue[bucket]))
        {
            var isReplaced =
                later._defaultsByName.Sum(static count => (long)count) < _defaultsByName.Sum(static count => (long)count)
                && all.Any(bucket => later._byName[bucket] > 0 && !Has(bucket));
            fewer = [.. all.Where(bucket => isReplaced && _defaultsByName[bucket] > 0 && !later.Has(bucket))];
        }

        if (fewer.Length == 0)
        {
            return null;
        }

        var name = fewer.Select(_names.GetValueOrDefault).FirstOrDefault(static one => one is not null);
        return name is null
            ? "values"
            : $"the property or key '{string.Concat(name.Select(static one => char.IsControl(one) ? ' ' : one))}'";
    }

    /// <summary>
    /// Finds where the JSON begins. A byte of a length prefix can look like a bracket, so the start of an object with a property is
    /// preferred.
    /// </summary>
    private static int FindStart(ReadOnlySpan<byte> head) =>
        head is [not (byte)'[', ..] && head.IndexOf("{\""u8) is >= 0 and var at && !head[..at].Contains((byte)'[')
            ? at
            : head.IndexOfAny("{["u8);

    private static int BucketOf(ReadOnlySpan<byte> text) => (int)(StateHash.Of(text) % Buckets);

    private bool Has(int name) => _byName[name] > 0 || _defaultsByName[name] > 0;

    private void Count(ref Utf8JsonReader reader)
    {
        var depth = reader.CurrentDepth;
        var text = reader.ValueSpan;
        _isBetweenValues = depth == 0 && reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray;
        switch (reader.TokenType)
        {
            case JsonTokenType.PropertyName:
                var bucket = _owners[depth] = BucketOf(text);
                if (_names.Count < NamesMax && !_names.ContainsKey(bucket))
                {
                    _names[bucket] = Encoding.UTF8.GetString(text[..Math.Min(text.Length, NameBytesMax)]);
                }

                break;
            case JsonTokenType.StartArray:
                _owners[depth + 1] = _owners[depth];
                break;
            case JsonTokenType.True:
            case JsonTokenType.String when !IsDefault(text):
            case JsonTokenType.Number when text.ContainsAnyInRange((byte)'1', (byte)'9'):
                _byName[_owners[depth]]++;
                _byValue[BucketOf(text)]++;
                break;
            case JsonTokenType.False or JsonTokenType.String or JsonTokenType.Number or JsonTokenType.Null:
                _defaultsByName[_owners[depth]]++;
                break;
        }

        // Whether a string is a default value: empty, an empty Guid, a zero duration, or the first date.
        static bool IsDefault(ReadOnlySpan<byte> text) => !text.ContainsAnyExcept("0-:"u8) || text.StartsWith("0001-01-01"u8);
    }
}
