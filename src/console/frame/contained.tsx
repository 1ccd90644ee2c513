import { useQueryClient } from '@tanstack/react-query';
import { Component, useEffect, type ReactElement, type ReactNode } from 'react';
import { usePathname, useSearch } from 'wouter/use-browser-location';

interface Props {
  /** What the message calls the part, such as `The search`. */
  readonly name?: string;
  readonly children: ReactNode;
}

/**
 * Shows a message instead of a part that throws while it is rendered. Without it, React would remove everything, the kill switch
 * included. The part is tried again at each new address, and whenever its parent renders it anew, for example with a new answer.
 */
export function Contained(props: Props): ReactElement {
  return <Boundary {...props} address={usePathname() + useSearch()} />;
}

interface Attempt {
  readonly address: string;
  readonly children: ReactNode;
}

interface State extends Attempt {
  readonly fault: string | undefined;
}

class Boundary extends Component<Props & Attempt, State> {
  override state: State = { address: this.props.address, children: this.props.children, fault: undefined };

  static getDerivedStateFromError(error: unknown): Partial<State> {
    return { fault: String(error) };
  }

  static getDerivedStateFromProps({ address, children }: Attempt, state: State): State | null {
    return address === state.address && children === state.children
      ? null
      : { address, children, fault: undefined };
  }

  override render(): ReactNode {
    const { name = 'This part of the page', children } = this.props;
    if (this.state.fault === undefined) return children;
    const retry = (): void => {
      this.setState({ fault: undefined });
    };
    return <Failure name={name} fault={this.state.fault} onRetry={retry} />;
  }
}

function Failure({
  name,
  fault,
  onRetry,
}: {
  readonly name: string;
  readonly fault: string;
  readonly onRetry: () => void;
}): ReactElement {
  const client = useQueryClient();
  useEffect(() => {
    // An answer that the part can't show would make it fail again before it asks for a new one.
    client.removeQueries({ predicate: (query) => query.getObserversCount() === 0 });
  }, [client]);
  return (
    <p role="alert" className="fault failure" title={fault}>
      {name} cannot be shown.{' '}
      <button type="button" className="link" onClick={onRetry}>
        Try again
      </button>
    </p>
  );
}
