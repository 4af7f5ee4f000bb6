namespace Wetware.Fuzz.EndToEnd.Drills.QueueLives;

/// <summary>What a build of an application does with the queue, besides declaring it.</summary>
internal enum Role
{
    Publisher,
    Handler,
    Subscriber,
}
