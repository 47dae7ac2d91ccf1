namespace Walrus.Testing.Histories;

/// <summary>The guarantee that a history violates.</summary>
public enum Breach
{
    /// <summary>An acknowledged append is missing.</summary>
    Lost = 0,

    /// <summary>One append is stored at two offsets.</summary>
    Twice = 1,

    /// <summary>Two records have the same offset, or a record is not at its acknowledged offset.</summary>
    Differs = 2,

    /// <summary>The log has a record that no client appended.</summary>
    Invented = 3,

    /// <summary>The log has a record whose append definitely failed.</summary>
    NotDoneButThere = 4,

    /// <summary>The order of offsets contradicts real time.</summary>
    OutOfOrder = 5,

    /// <summary>A record was read or delivered before it was sent.</summary>
    TooEarly = 6,

    /// <summary>A read reported the log end below a record that had been acknowledged or read.</summary>
    StaleEnd = 7,

    /// <summary>The cursor delivered a record twice.</summary>
    HandedOutTwice = 8,

    /// <summary>The cursor delivered records out of order.</summary>
    HandedOutOfOrder = 9,

    /// <summary>The cursor skipped a record that no GET can have received.</summary>
    Skipped = 10,

    /// <summary>GET returned EMPTY although a record was available during the whole request.</summary>
    EmptyUnjustified = 11,

    /// <summary>
    /// The history is incomplete, which is the test's fault. A client must read each partition from 0 to its end after the last
    /// acknowledgement.
    /// </summary>
    Unread = 12,

    /// <summary>A group redelivered a record that had been acknowledged or taken.</summary>
    DeliveredAgain = 13,

    /// <summary>A group redelivered a record while another consumer held it.</summary>
    DeliveredTooSoon = 14,

    /// <summary>A group delivered a record before the first delivery of an earlier one.</summary>
    PassedOver = 15,
}

/// <summary>A violation in a history.</summary>
/// <param name="Breach">The violated guarantee.</param>
/// <param name="Words">The description for a failure message.</param>
/// <param name="Operations">The two or three operations that contradict each other. Refuting an EMPTY can take more.</param>
public sealed record Contradiction(Breach Breach, string Words, IReadOnlyList<Operation> Operations);
