using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// When the messages of a queue were published: spans of consecutive messages, each of which covers at most a second or, if that is more, a
/// hundredth of its age. So a year has less than three thousand spans. Invariant: times and offsets of the spans are ascending, and the
/// first span begins at or before the oldest message.
/// </summary>
internal sealed class Timeline
{
    /// <summary>The maximum number of spans. Merging keeps a timeline far below it.</summary>
    public const int SpansMax = 1 << 14;

    private const ulong SpanMilliseconds = 1000;
    private const ulong AgeParts = 100;

    private List<Span> _spans = [];
    private bool _isShared;

    /// <summary>The sum of the hashes of all spans but the last one, which still changes.</summary>
    private ulong _hashSum;

    /// <summary>The spans, the oldest first.</summary>
    public IReadOnlyList<Span> Spans => _spans;

    /// <summary>This object's contribution to the digest (the hash of the replicated state).</summary>
    public ulong Hash => _spans.Count == 0 ? 0 : StateHash.Mix(_hashSum, _spans[^1].Hash);

    /// <summary>When the last message of the oldest span was published; 0 if there is no span.</summary>
    public ulong FirstEnd => _spans.Count == 0 ? 0 : _spans[0].Last;

    /// <summary>Returns the current spans in a list that never changes.</summary>
    public IReadOnlyList<Span> Freeze()
    {
        _isShared = true;
        return _spans;
    }

    /// <summary>Notes the time of a new message.</summary>
    public void Add(ulong time, ulong offset)
    {
        Invariant.Check(_spans.Count == 0 || time >= _spans[^1].Last);
        Own();
        if (_spans.Count > 0 && time - _spans[^1].First < SpanMilliseconds)
        {
            _spans[^1] = _spans[^1] with { Last = time };
            return;
        }

        Merge(time);
        Append(new Span(time, time, offset));
    }

    /// <summary>Adds a span, also while a snapshot is loaded.</summary>
    public void Append(Span span)
    {
        if (_spans.Count > 0)
        {
            Invariant.Check(span.First > _spans[^1].Last && span.Offset > _spans[^1].Offset);
            _hashSum += _spans[^1].Hash;
        }

        Invariant.Check(_spans.Count < SpansMax && span.First <= span.Last);
        Own();
        _spans.Add(span);
    }

    /// <summary>Forgets the leading spans whose messages have all been removed. The newest span always stays.</summary>
    /// <param name="oldest">The offset of the oldest message, or a lower one.</param>
    public void Trim(ulong oldest)
    {
        var passed = 0;
        while (passed + 1 < _spans.Count && _spans[passed + 1].Offset <= oldest)
        {
            _hashSum -= _spans[passed++].Hash;
        }

        if (passed > 0)
        {
            Own();
            _spans.RemoveRange(0, passed);
        }
    }

    /// <summary>
    /// Returns a copy in which the spans that end before <c>before</c> are moved later by <c>milliseconds</c>. If a moved span would reach
    /// <c>before</c>, returns this timeline unchanged.
    /// </summary>
    public Timeline Postpone(ulong before, ulong milliseconds)
    {
        var copy = new Timeline();
        foreach (var span in _spans)
        {
            // A queue that a split has moved here from another Raft group can have messages that were published while this group had no
            // commands. Their spans cannot be moved without overlapping later ones.
            if (span.First < before && span.Last + milliseconds >= before)
            {
                return this;
            }

            copy.Append(span.Last < before ? new(span.First + milliseconds, span.Last + milliseconds, span.Offset) : span);
        }

        return copy;
    }

    /// <summary>Whether the timeline knows when the message at <c>offset</c> was published.</summary>
    public bool Covers(ulong offset) => _spans.Count > 0 && _spans[0].Offset <= offset;

    /// <summary>When the span of the message at <c>offset</c> begins; 0 if there is none.</summary>
    public ulong StartOf(ulong offset) => _spans.FindLast(span => span.Offset <= offset).First;

    /// <summary>Returns the lowest offset whose message may have been published at or after <c>time</c>.</summary>
    /// <param name="time">The time, in milliseconds on the replicated clock.</param>
    /// <param name="next">The offset after the newest message. It is returned if all messages are older.</param>
    public ulong FindFrom(ulong time, ulong next)
    {
        foreach (var span in _spans)
        {
            if (span.Last >= time)
            {
                return span.Offset;
            }
        }

        return next;
    }

    private void Own()
    {
        if (_isShared)
        {
            (_spans, _isShared) = ([.. _spans], false);
        }
    }

    /// <summary>Joins spans that are old enough.</summary>
    private void Merge(ulong now)
    {
        var spans = CollectionsMarshal.AsSpan(_spans);
        var count = 0;
        foreach (var span in spans)
        {
            if (count > 0 && span.Last - spans[count - 1].First <= (now - span.Last) / AgeParts)
            {
                spans[count - 1] = spans[count - 1] with { Last = span.Last };
            }
            else
            {
                spans[count++] = span;
            }
        }

        Invariant.Check(count > 0 || _spans.Count == 0);
        _spans.RemoveRange(count, _spans.Count - count);
        _hashSum = 0;
        for (var i = 0; i < count - 1; i++)
        {
            _hashSum += spans[i].Hash;
        }
    }

    /// <summary>Some consecutive messages.</summary>
    /// <param name="First">When the first one was published.</param>
    /// <param name="Last">When the last one was published.</param>
    /// <param name="Offset">The offset of the first one.</param>
    internal readonly record struct Span(ulong First, ulong Last, ulong Offset)
    {
        public ulong Hash => StateHash.Mix(First ^ (Last << 1), Offset);
    }
}
