namespace Wetware.Capnp;

/// <summary>
/// The default of a pointer field: a message of one segment that starts with the root pointer. Generated code makes it once per
/// field. No traversal limit applies to reading it, because the schema is trusted.
/// </summary>
public sealed class PointerDefault
{
    // Keeps its message alive. The message is never disposed.
    private readonly PointerReader _root;

    /// <summary>Creates the default from its encoding.</summary>
    /// <param name="segment">Whole words.</param>
    /// <exception cref="DecodeException">It is malformed.</exception>
    public PointerDefault(ReadOnlySpan<byte> segment)
    {
        using var encoded = new MessageReader();
        encoded.OpenSegment(segment.ToArray());
        var message = new MessageBuilder(Math.Max(1, segment.Length / 8));
        message.Root.Set(encoded.Root);
        _root = message.AsReader();
    }

    /// <summary>The default value.</summary>
    public PointerReader Root => _root;

    /// <summary>The default value.</summary>
    public T Get<T>()
        where T : IPointerReader<T> => T.Read(Root);
}
