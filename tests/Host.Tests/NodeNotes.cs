namespace Wetware.Host.Tests;

/// <summary>The note that a node has in its status.</summary>
internal static class NodeNotes
{
    extension(WetwareNode node)
    {
        public string Note => Health.ConditionText.Note(node.Consensus.Health.Read()) ?? "";
    }
}
