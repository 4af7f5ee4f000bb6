using System.Collections.Concurrent;
using Wolverine;

namespace Wetware.Wolverine.Tests;

/// <summary>The attempts of the handlers, in their order.</summary>
public sealed class Journal
{
    private readonly ConcurrentQueue<Entry> _entries = new();

    /// <summary>Whether its handlers never fail, so that they can read dead letters.</summary>
    public bool IsForgiving { get; init; }

    public IEnumerable<Entry> Entries => _entries;

    public IEnumerable<string> Attempts => _entries.Select(static entry => entry.ToString());

    public void Add(Note note, Envelope envelope) => _entries.Enqueue(new(note.Text, envelope.Attempts, DateTimeOffset.UtcNow, envelope));

    public Task ReachesAsync(int count) => Eventually.TrueAsync(() => _entries.Count >= count, () => string.Join(", ", Attempts));

    public sealed record Entry(string Text, int Attempt, DateTimeOffset Time, Envelope Envelope)
    {
        public override string ToString() => $"{Text}#{Attempt}";
    }
}
