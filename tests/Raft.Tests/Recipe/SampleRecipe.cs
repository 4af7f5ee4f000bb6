using Wetware.Samples.RawCounter;

namespace Wetware.Raft.Tests.Recipe;

/// <summary>The loop that the guide teaches.</summary>
internal sealed class SampleRecipe(Replica replica) : IRecipe
{
    public RawNode Node => replica.Node;

    public long Value => replica.Value;

    private Replica Replica => replica;

    public void Work(Action<Message> send) => replica.Work(send);

    public void Receive(Message message, IRecipe sender) => replica.Receive(message, ((SampleRecipe)sender).Replica);
}
