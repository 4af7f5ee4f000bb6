namespace Wetware.Queue.Messages;

/// <summary>Why lent messages are taken back. None of them spends an attempt.</summary>
internal enum RunEnd
{
    /// <summary>Their consumer has returned them, and will not use their tokens again. So their lease numbers are taken back too.</summary>
    Unseen,

    /// <summary>The message before them was nacked.</summary>
    Nacked,

    /// <summary>Their lease has expired. Any of them may have crashed the consumer.</summary>
    Expired,
}
