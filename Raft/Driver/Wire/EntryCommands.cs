namespace Wetware.Raft.Driver.Wire;

/// <summary>Enumerates the commands of a valid entry: one, several, or none if it is a change of members.</summary>
internal ref struct EntryCommands(RequestKind kind, ReadOnlySpan<byte> payload)
{
    private FieldReader _packed = new(kind == RequestKind.Commands ? payload : default);
    private bool _hasOne = kind == RequestKind.Command;

    public ReadOnlySpan<byte> Current { get; private set; } = payload;

    /// <summary>Whether the payload of packed commands has any.</summary>
    /// <exception cref="InvalidDataException">The last one is cut off.</exception>
    public static bool AreWhole(ReadOnlySpan<byte> payload)
    {
        for (var fields = new FieldReader(payload); !fields.IsAtEnd; )
        {
            _ = fields.Bytes();
        }

        return !payload.IsEmpty;
    }

    public readonly EntryCommands GetEnumerator() => this;

    public bool MoveNext()
    {
        if (_hasOne)
        {
            _hasOne = false;
            return true;
        }

        if (_packed.IsAtEnd)
        {
            return false;
        }

        Current = _packed.Bytes();
        return true;
    }
}
