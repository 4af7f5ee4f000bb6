using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;

namespace Wetware.Linearizability.Sequential;

/// <summary>What a call has returned or thrown, in a form that can be compared between two instances of the class under test.</summary>
/// <param name="Content">What it showed when the call returned.</param>
internal sealed record CallResult(Content Content)
{
    /// <summary>The result of a call that has no value.</summary>
    public static CallResult Done { get; } = new(new Content("ok"));

    public string Text => Content.Text;

    /// <summary>False for an exception and for null.</summary>
    public bool HasValue => Thrown is null && Text != "null";

    /// <summary>The returned value, if it can change later.</summary>
    public object? Value { get; init; }

    /// <summary>The value and its members that callers compare by reference, each by its path. Items of collections are left out.</summary>
    [AllowNull]
    public IReadOnlyDictionary<string, object> Instances
    {
        get => field ?? ReadOnlyDictionary<string, object>.Empty;
        init;
    }

    /// <summary>The type of the exception, if the call has thrown one.</summary>
    public Type? Thrown { get; init; }

    /// <summary>The parts that could not be read.</summary>
    [AllowNull]
    public IReadOnlyCollection<string> Unread
    {
        get => field ?? [];
        init;
    }

    /// <summary>Whether all other threads were at rest before and after the call; null on real threads, where that is unknown.</summary>
    public bool? IsSettled { get; init; }

    public override string ToString() => Text;
}
