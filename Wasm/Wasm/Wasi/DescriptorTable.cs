namespace Wetware.Wasm.Wasi;

/// <summary>The open descriptors of a guest, by number.</summary>
internal sealed class DescriptorTable(int countMax)
{
    private readonly Dictionary<int, Descriptor> _descriptors = [];

    public IEnumerable<DirectoryDescriptor> Folders => _descriptors.Values.OfType<DirectoryDescriptor>();

    public void Set(int number, Descriptor descriptor) => _descriptors.Add(number, descriptor);

    /// <summary>
    /// Runs an operation if the descriptor exists, is of the right kind and has the rights. Returns a failure as a WASI error number.
    /// </summary>
    public Errno Use<T>(int number, Rights needed, Func<T, Errno> operation)
        where T : Descriptor => Use(number, needed, operation, static (T descriptor, Func<T, Errno> run) => run(descriptor));

    /// <summary>Like the other overload, but without a closure, for frequent calls.</summary>
    public Errno Use<T, TState>(int number, Rights needed, TState state, Func<T, TState, Errno> operation)
        where T : Descriptor
    {
        try
        {
            return Find(number) switch
            {
                null => Errno.BadF,
                T found => (found.Rights & needed) == needed ? operation(found, state) : Errno.NotCapable,
                DirectoryDescriptor => Errno.IsDir,
                _ => typeof(T) == typeof(DirectoryDescriptor) ? Errno.NotDir : Errno.SPipe,
            };
        }
        catch (Exception fault) when (Errnos.Of(fault) is { } errno)
        {
            return errno;
        }
    }

    /// <summary>Closes all descriptors.</summary>
    public void CloseAll()
    {
        foreach (var descriptor in _descriptors.Values)
        {
            descriptor.Close();
        }

        _descriptors.Clear();
    }

    public Descriptor? Find(int number) => _descriptors.GetValueOrDefault(number);

    /// <summary>Assigns the lowest free number to a descriptor. Returns -1 if <see cref="WasiOptions.DescriptorsMax"/> are open.</summary>
    public int Add(Descriptor descriptor)
    {
        if (_descriptors.Count >= countMax)
        {
            return -1;
        }

        var number = 0;
        while (_descriptors.ContainsKey(number))
        {
            number++;
        }

        _descriptors.Add(number, descriptor);
        Core.Invariant.Check(_descriptors.Count <= countMax);
        return number;
    }

    public Errno Close(int number)
    {
        if (!_descriptors.Remove(number, out var descriptor))
        {
            return Errno.BadF;
        }

        descriptor.Close();
        return Errno.Success;
    }

    public Errno Renumber(int from, int to)
    {
        if (!_descriptors.ContainsKey(to) || !_descriptors.TryGetValue(from, out var moved))
        {
            return Errno.BadF;
        }

        if (from != to)
        {
            Close(to);
            _descriptors.Remove(from);
            _descriptors.Add(to, moved);
        }

        return Errno.Success;
    }
}
