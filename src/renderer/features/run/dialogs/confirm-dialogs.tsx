import { type ReportFormat, reportFormatSchema } from '../../../../shared/model/report.ts';
import type { CancelMode } from '../../../../shared/model/run.ts';
import { text } from '../../../../shared/words/text.ts';
import { ConfirmDialog } from '../../../ui/dialog.tsx';

export interface CancelDialogProps {
  readonly clusterName: string;
  readonly isRollback: boolean;
  readonly onStop: (mode: CancelMode) => void;
  readonly onClose: () => void;
}

export function CancelDialog({ clusterName, isRollback, onStop, onClose }: CancelDialogProps) {
  const words = text.cancel;
  return (
    <ConfirmDialog
      title={words.title(clusterName)}
      cancelLabel={words.keepRunning}
      answers={[
        { label: words.soon, tone: 'plain', onAnswer: () => onStop('soon') },
        { label: words.now, tone: 'danger', onAnswer: () => onStop('now') },
      ]}
      onClose={onClose}
    >
      <p className="prose dialog-text">{isRollback ? words.rollbackBody : words.body}</p>
    </ConfirmDialog>
  );
}

export interface PauseDialogProps {
  readonly clusterName: string;
  readonly onPause: () => void;
  readonly onClose: () => void;
}

export function PauseDialog({ clusterName, onPause, onClose }: PauseDialogProps) {
  const words = text.run.pause;
  return (
    <ConfirmDialog
      title={words.title(clusterName)}
      cancelLabel={text.cancel.keepRunning}
      answers={[{ label: words.pause, tone: 'primary', onAnswer: onPause }]}
      onClose={onClose}
    >
      <p className="prose dialog-text">{words.body}</p>
    </ConfirmDialog>
  );
}

export interface ReportDialogProps {
  readonly clusterName: string;
  readonly onReport: (format: ReportFormat) => void;
  readonly onClose: () => void;
}

export function ReportDialog({ clusterName, onReport, onClose }: ReportDialogProps) {
  const words = text.run.reportDialog;
  return (
    <ConfirmDialog
      title={words.title(clusterName)}
      cancelLabel={words.cancel}
      answers={reportFormatSchema.options.map((format) => ({
        label: words.formats[format],
        tone: 'plain' as const,
        onAnswer: () => onReport(format),
      }))}
      onClose={onClose}
    >
      <dl className="dialog-text report-formats">
        {reportFormatSchema.options.map((format) => (
          <div key={format}>
            <dt>{words.formats[format]}</dt>
            <dd className="prose">{words.descriptions[format]}</dd>
          </div>
        ))}
      </dl>
    </ConfirmDialog>
  );
}
