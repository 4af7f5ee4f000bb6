namespace Wetware.Linearizability.Sequential;

/// <summary>Compares random ids by which calls share them, because their values differ between any two runs.</summary>
/// <remarks>
/// With one thread, <c>Pay</c> gives the ids a and b. If two concurrent calls both give c, an id was used twice. With one thread, two calls
/// of <c>TokenOf(7)</c> both give a. If they give c and d, the token was created twice. So each id stands for the first call that has given it.
/// </remarks>
internal sealed class SharedIds
{
    private readonly List<Id[]> _calls = [];

    /// <summary>The expected origins of the ids that both results have, but from different calls.</summary>
    public static Origin[] Disagreements(Origin[] expected, Origin[] actual) =>
        expected is []
            ? []
            : Array.FindAll(expected, one => Array.Exists(actual, other => other.Path == one.Path && other.First != one.First));

    /// <summary>Appends the ids of a call, and returns where each was seen first.</summary>
    public Origin[] Push(Id[] ids)
    {
        _calls.Add(ids);
        return ids is [] ? [] : Array.ConvertAll(ids, id => new Origin(id.Path, FirstWith(id.Text)));
    }

    public void Pop() => _calls.RemoveAt(_calls.Count - 1);

    private int FirstWith(string text)
    {
        for (var at = 0; ; at++)
        {
            foreach (var id in _calls[at])
            {
                if (id.Text == text)
                {
                    return at;
                }
            }
        }
    }

    /// <param name="Path">Its place in the result.</param>
    /// <param name="Text">Its value.</param>
    public readonly record struct Id(string Path, string Text);

    /// <param name="Path">The id's place in the result.</param>
    /// <param name="First">The position of the first call that has given it, at any place.</param>
    public readonly record struct Origin(string Path, int First);
}
