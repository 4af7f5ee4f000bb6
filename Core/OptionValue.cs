namespace Wetware.Core;

/// <summary>The field behind an init-only option that behaves differently once it is set, even to the value that it shows while unset.</summary>
/// <remarks>
/// .NET's configuration binder reads each property that a section lacks, and writes that value back. So <c>{ "Concurrency": 16 }</c> would
/// also set <c>Prefetch</c> to 8. An initializer or a <c>with</c> expression never writes to an object that was already read. So such a
/// write of the shown value leaves the option unset.
/// </remarks>
internal record struct OptionValue<T>
    where T : struct, IEquatable<T>
{
    private object? _readFrom;

    /// <summary>The value that was set; null for none.</summary>
    public T? Given { get; set; }

    public T Read(object owner, T shown)
    {
        _readFrom = owner;
        return Given ?? shown;
    }

    public void Write(object owner, T shown, T value)
    {
        if (Given is not null || !ReferenceEquals(_readFrom, owner) || !value.Equals(shown))
        {
            Given = value;
        }

        _readFrom = null;
    }

    public readonly bool Equals(OptionValue<T> other) => Nullable.Equals(Given, other.Given);

    public override readonly int GetHashCode() => Given.GetHashCode();
}
