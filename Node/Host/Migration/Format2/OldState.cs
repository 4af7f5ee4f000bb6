using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>The queues of format 2, and the transitions of their messages.</summary>
internal sealed class OldState
{
    private readonly SortedSet<(ulong At, uint Queue, ulong Offset)> _timers = [];

    /// <summary>The queues in the order of their numbers, which start at 1.</summary>
    public List<OldQueue> Queues { get; } = [];

    /// <summary>The latest time of any command, in Unix milliseconds.</summary>
    public ulong Clock { get; private set; }

    public long MessageCount { get; private set; }

    public long PayloadBytes { get; private set; }

    public OldQueue? Find(uint number) => number is 0 || number > Queues.Count ? null : Queues[(int)number - 1];

    public OldQueue? Find(string name) => Queues.Find(queue => queue.Name == name);

    public OldQueue AddQueue(string name, QueueOptions options)
    {
        Queues.Add(new((uint)Queues.Count + 1, name, options));
        return Queues[^1];
    }

    /// <summary>Advances the clock, and ends the leases and delays that are due.</summary>
    public void Advance(ulong time)
    {
        Clock = Math.Max(Clock, time);
        while (_timers.Count > 0 && _timers.Min.At <= Clock)
        {
            var message = Find(_timers.Min.Queue)!.Messages[_timers.Min.Offset];
            if (message.State == MessageState.Leased)
            {
                message.Queue.Expired++;
                EndLease(message, delay: 0);
            }
            else
            {
                Schedule(message, delay: 0);
            }
        }
    }

    /// <summary>Adds a message, and starts a timer if the message is leased or delayed.</summary>
    public void Add(OldMessage message)
    {
        message.Queue.Messages.Add(message.Offset, message);
        (MessageCount, PayloadBytes) = (MessageCount + 1, PayloadBytes + message.Payload.Length);
        Become(message, message.State, message.At);
    }

    public void Remove(OldMessage message)
    {
        Become(message, MessageState.None, at: 0);
        message.Queue.Messages.Remove(message.Offset);
        (MessageCount, PayloadBytes) = (MessageCount - 1, PayloadBytes - message.Payload.Length);
    }

    /// <summary>Puts a message behind the ready ones, at once or after a delay.</summary>
    public void Schedule(OldMessage message, uint delay)
    {
        if (delay > 0)
        {
            Become(message, MessageState.Delayed, Clock + delay);
            return;
        }

        Become(message, MessageState.Ready, at: 0);
        message.Order = message.Queue.NextOrder++;
        message.Queue.Ready.Enqueue(message);
    }

    /// <summary>Starts or extends the lease of a message.</summary>
    public void Hold(OldMessage message, uint visibility) => Become(message, MessageState.Leased, Clock + visibility);

    public void EndLease(OldMessage message, uint delay)
    {
        if (message.Queue.Options.AttemptsMax is > 0 and var most && message.Attempts >= most)
        {
            Become(message, MessageState.Dead, at: 0);
        }
        else
        {
            Schedule(message, delay);
        }
    }

    private void Become(OldMessage message, MessageState state, ulong at)
    {
        _timers.Remove((message.At, message.Queue.Number, message.Offset));
        message.State = state;
        message.At = at;
        if (at > 0)
        {
            _timers.Add((at, message.Queue.Number, message.Offset));
        }
    }
}
