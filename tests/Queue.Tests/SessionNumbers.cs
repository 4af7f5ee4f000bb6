using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>
/// Assigns sequence numbers to a client's commands, by which the queue state recognizes retries. A retry has the number of the first
/// attempt. At most a window of commands, counted from the oldest unanswered one, can be in flight. Not safe for concurrent use.
/// Invariant: a number is not assigned while the number one window before it is unanswered.
/// </summary>
/// <param name="id">The session from the reply to <see cref="QueueCommand.OpenSession"/>.</param>
internal sealed class SessionNumbers(ulong id)
{
    // Bit i is set while the number _oldest + i is unanswered.
    private uint _unanswered;
    private ulong _oldest = 1;
    private ulong _next = 1;

    /// <summary>The session.</summary>
    public ulong Id { get; } = id;

    /// <summary>The number of commands in flight.</summary>
    public int Unanswered => BitOperations.PopCount(_unanswered);

    /// <summary>Assigns the next number. Returns false if the window is full.</summary>
    public bool TryBegin(out ulong sequence)
    {
        sequence = 0;
        if (_next - _oldest >= QueueLimits.SessionWindow)
        {
            return false;
        }

        sequence = _next++;
        _unanswered |= 1u << (int)(sequence - _oldest);
        return true;
    }

    /// <summary>Marks a command as answered or abandoned. It must not be sent again.</summary>
    public void End(ulong sequence)
    {
        Invariant.Check(sequence >= _oldest && sequence < _next);
        var bit = 1u << (int)(sequence - _oldest);
        Invariant.Check((_unanswered & bit) != 0);
        _unanswered &= ~bit;
        var answered = _unanswered == 0 ? (int)(_next - _oldest) : BitOperations.TrailingZeroCount(_unanswered);
        _oldest += (ulong)answered;
        _unanswered = _unanswered == 0 ? 0 : _unanswered >> answered;
    }
}
