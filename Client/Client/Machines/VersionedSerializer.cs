using System.Buffers;

namespace Wetware.Client;

/// <summary>Gives each command a version, and each version a format. Safe for concurrent use.</summary>
public sealed class VersionedSerializer<T> : IVersionedSerializer<T>
{
    private readonly Func<T, int> _versionOf;
    private readonly IPayloadSerializer<T>[] _formats;

    /// <summary>Creates a serializer that delegates to one serializer for each version.</summary>
    /// <param name="versionOf">Returns the first version of the machine that understands a command, from 1.</param>
    /// <param name="formats">The serializers of version 1, 2 and so on. The last one also serves all later versions.</param>
    public VersionedSerializer(Func<T, int> versionOf, params IEnumerable<IPayloadSerializer<T>> formats)
    {
        ArgumentNullException.ThrowIfNull(versionOf);
        _versionOf = versionOf;
        _formats = [.. formats];
        ArgumentOutOfRangeException.ThrowIfZero(_formats.Length, nameof(formats));
    }

    /// <inheritdoc/>
    public int VersionOf(T value) => _versionOf(value);

    /// <inheritdoc/>
    public void Serialize(T value, IBufferWriter<byte> output) => FormatOf(VersionOf(value)).Serialize(value, output);

    /// <inheritdoc/>
    public T Deserialize(ReadOnlySpan<byte> payload) => Deserialize(payload, version: 1);

    /// <inheritdoc/>
    public T Deserialize(ReadOnlySpan<byte> payload, int version) => FormatOf(version).Deserialize(payload);

    private IPayloadSerializer<T> FormatOf(int version)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        return _formats[Math.Min(version, _formats.Length) - 1];
    }
}
