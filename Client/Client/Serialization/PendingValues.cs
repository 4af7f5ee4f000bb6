namespace Wetware.Client.Serialization;

/// <summary>The values that this thread has read for objects whose JSON has not ended yet. Those of an inner object come last.</summary>
/// <remarks>System.Text.Json gives a setter no other place than its object, and it reads a span or a stream on one thread.</remarks>
internal sealed class PendingValues
{
    /// <summary>The slot of the entry that says that an object has been made.</summary>
    public const int Start = -1;

    [ThreadStatic]
    private static PendingValues? t_current;

    private Entry[] _entries = new Entry[16];
    private int _count;

    public static PendingValues Current => t_current ??= new();

    /// <summary>During the first load of a trial, the constructors that have not been run; otherwise null.</summary>
    public List<(Construction Constructor, object?[] Arguments)>? Postponed { get; set; }

    /// <summary>Whether that trial has shown that they change nothing.</summary>
    public bool TrustsConstructors { get; set; }

    /// <summary>Counts the items of the read that is running; null if it needs no count.</summary>
    public Narrowing? Narrowing { get; set; }

    /// <summary>Surrounds a read, so that an exception leaves no value behind.</summary>
    public Scope Enter() => new(this, _count);

    public void Add(object owner, int slot, object? value)
    {
        if (_count == _entries.Length)
        {
            Array.Resize(ref _entries, 2 * _count);
        }

        _entries[_count++] = new(owner, slot, value);
    }

    /// <summary>
    /// Returns the entries from an object's first one on, which stay until the scope ends. Other objects have entries among them if a
    /// converter has caught their exception.
    /// </summary>
    public Scope Find(object owner, out ReadOnlySpan<Entry> entries)
    {
        var first = _count;
        for (var i = _count - 1; i >= 0; i--)
        {
            if (_entries[i].Owner == owner)
            {
                first = i;
                if (_entries[i].Slot == Start)
                {
                    break;
                }
            }
        }

        entries = _entries.AsSpan(first.._count);
        return new(this, first);
    }

    internal readonly record struct Entry(object Owner, int Slot, object? Value);

    internal readonly ref struct Scope(PendingValues values, int count)
    {
        public void Dispose()
        {
            for (; values._count > count; values._count--)
            {
                values._entries[values._count - 1] = default;
            }
        }
    }
}
