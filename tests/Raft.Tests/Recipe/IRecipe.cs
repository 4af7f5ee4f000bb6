namespace Wetware.Raft.Tests.Recipe;

/// <summary>A user's loop around <see cref="RawNode"/> and the log, which replicates a sum.</summary>
internal interface IRecipe
{
    RawNode Node { get; }

    long Value { get; }

    void Work(Action<Message> send);

    void Receive(Message message, IRecipe sender);
}
